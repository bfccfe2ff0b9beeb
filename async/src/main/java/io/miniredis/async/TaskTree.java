package io.miniredis.async;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Prints the tasks of a loop: below each one those that it awaits, and where each of them waits.
 */
final class TaskTree {
  private static final String OWN_PACKAGE = TaskTree.class.getPackageName();

  private final StringBuilder text = new StringBuilder();
  private final Set<Task<?>> printed = new LinkedHashSet<>();

  private TaskTree() {}

  static String of(Collection<Task<?>> pending) {
    Set<Task<?>> roots = new LinkedHashSet<>(pending);
    for (Task<?> task : pending) {
      roots.removeAll(awaitedBy(task));
    }
    TaskTree tree = new TaskTree();
    roots.forEach(task -> tree.print(task, ""));
    // Tasks that await each other are below no root.
    pending.forEach(task -> {
      if (!tree.printed.contains(task)) {
        tree.print(task, "");
      }
    });
    return tree.text.toString().stripTrailing();
  }

  private void print(Task<?> task, String indent) {
    boolean isNew = printed.add(task);
    text.append(indent).append(task.getName()).append(isNew ? place(task) : " (see above)");
    text.append('\n');
    if (isNew) {
      awaitedBy(task).forEach(awaited -> print(awaited, indent + "  "));
    }
  }

  private static Set<Task<?>> awaitedBy(Task<?> task) {
    Set<Task<?>> tasks = new LinkedHashSet<>();
    if (task.waitingFor instanceof Future<?> future) {
      addTasks(future, tasks);
    }
    return tasks;
  }

  private static void addTasks(Future<?> future, Set<Task<?>> tasks) {
    if (future.done()) {
      return;
    }
    if (future instanceof Task<?> task) {
      tasks.add(task);
    } else {
      future.awaitedFutures().forEach(inner -> addTasks(inner, tasks));
    }
  }

  /** The call of the program, not of this library, in which the task waits. */
  private static String place(Task<?> task) {
    List<StackTraceElement> stack = task.getStack();
    if (stack.isEmpty()) {
      return " has not started";
    }
    return " at "
        + stack.stream()
            .filter(frame -> !frame.getClassName().startsWith(OWN_PACKAGE))
            .findFirst()
            .orElse(stack.get(0));
  }
}
