package io.miniredis.failover;

import java.util.Locale;

/** How a client finds the leader. */
enum Route {
  SENTINEL("redis-sentinel://a:26379,b:26379,c:26379#mymaster"),
  LOAD_BALANCER("redis://redis:6380"),
  /** A name with the addresses of all machines, in a fixed order. */
  DNS_NAME("redis://all-nodes:6380"),
  CLUSTER("redis://a:6379,b:6379,c:6379");

  final String uri;

  Route(String uri) {
    this.uri = uri;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
