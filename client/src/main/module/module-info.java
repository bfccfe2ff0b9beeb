/** The queue for Java programs. */
module io.miniredis.client {
  requires lettuce.core;
  requires org.slf4j;
  requires static com.fasterxml.jackson.databind;
  requires static tools.jackson.databind;
  requires static micrometer.core;

  // Also for Lettuce: an automatic module cannot require what it needs.
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.resolver.dns;
  requires io.netty.transport;
  requires jdk.net;

  exports io.miniredis.client;
  exports io.miniredis.client.internal to
      io.miniredis.spring.queue;
  exports io.miniredis.client.internal.queue to
      io.miniredis.spring.queue;
}
