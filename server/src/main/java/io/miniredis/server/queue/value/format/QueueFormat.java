package io.miniredis.server.queue.value.format;

/**
 * The encoding of a queue. Redis has no queues, so they are values of a module type: a Redis server
 * rejects them with the module's name. Each item of a queue begins with a number that identifies
 * its kind.
 */
public final class QueueFormat {
  public static final String MODULE = "miniqueue";
  public static final int VERSION = 1;

  /**
   * The tag of the item that describes the queue itself. The following constants tag the other
   * kinds of items.
   */
  public static final int QUEUE = 1;

  public static final int JOB = 2;
  public static final int REPEAT = 5;

  /**
   * The tag of an item that holds a queue option by name. These follow the queue's own item;
   * options with their default value are omitted.
   */
  public static final int OPTION = 6;

  /**
   * The tag of an item that holds a statistics counter by index. These follow the queue's own item;
   * counters that are 0 are omitted.
   */
  public static final int TOTAL = 7;

  /** The tag of an item that holds a named attribute of the preceding job. */
  public static final int ATTRIBUTE = 8;

  /**
   * The tag of an item that holds a {@code QueueEntry}, such as a result or a finished job, with
   * the name of its kind.
   */
  public static final int ENTRY = 9;

  private QueueFormat() {}
}
