package io.miniredis.server.command.geo;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.NumericSort;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.GeoShape;
import io.miniredis.server.value.sortedset.ScoreRange;
import io.miniredis.server.value.sortedset.SortedSetBuilder;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;
import io.miniredis.server.value.string.GeoHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Runs a {@link GeoQuery} and replies with the members found, or stores them. */
final class GeoSearchExecution {
  private GeoSearchExecution() {}

  /**
   * Runs the query.
   *
   * @param event the keyspace event of a stored result
   */
  static void run(Call call, GeoQuery query, KeyspaceEvent event) {
    SortedSetValue set = query.set;
    List<GeoPoint> places = set == null ? List.of() : find(set, query);
    if (query.storeKey != 0) {
      store(call, query, places, event);
    } else {
      reply(call.reply(), query, places);
    }
  }

  private static List<GeoPoint> find(SortedSetValue set, GeoQuery query) {
    GeoShape shape = query.shape();
    long enough = query.any ? query.count : Long.MAX_VALUE;
    List<GeoPoint> places = new ArrayList<>();
    for (ScoreRange range : shape.ranges()) {
      SortedSetCursor c = set.scores(range, false);
      while (places.size() < enough && c.next()) {
        double longitude = GeoHash.longitude(c.score());
        double latitude = GeoHash.latitude(c.score());
        double distance = shape.distance(longitude, latitude);
        if (!Double.isNaN(distance)) {
          byte[] member = c.member().toBytes();
          places.add(new GeoPoint(member, c.score(), distance, longitude, latitude));
        }
      }
    }
    if (query.order != 0) {
      ToDoubleFunction<GeoPoint> rank = place -> query.order * place.distance();
      places = NumericSort.sorted(places, rank, Comparator.comparingDouble(rank));
    }
    boolean tooMany = query.count != 0 && places.size() > query.count;
    return tooMany ? places.subList(0, (int) query.count) : places;
  }

  private static void reply(ReplyWriter reply, GeoQuery query, List<GeoPoint> places) {
    int extras =
        (query.withDistance ? 1 : 0) + (query.withHash ? 1 : 0) + (query.withPosition ? 1 : 0);
    reply.array(places.size());
    for (GeoPoint place : places) {
      if (extras > 0) {
        reply.array(1 + extras);
      }
      reply.bulk(place.member());
      if (query.withDistance) {
        GeoFormat.writeDistance(reply, place.distance() / query.unit);
      }
      if (query.withHash) {
        reply.integer((long) place.score());
      }
      if (query.withPosition) {
        GeoFormat.writePosition(reply, place.longitude(), place.latitude());
      }
    }
  }

  private static void store(Call call, GeoQuery query, List<GeoPoint> places, KeyspaceEvent event) {
    int key = query.storeKey;
    long bytes = places.stream().mapToLong(place -> place.member().length).sum();
    StatePropagation.reserveSortedSet(call, key, places.size(), bytes);
    if (!places.isEmpty()) {
      SortedSetBuilder builder = new SortedSetBuilder(places.size());
      for (GeoPoint place : places) {
        double score = query.storeDistance ? place.distance() / query.unit : place.score();
        builder.merge(Slice.of(place.member()), score, (old, now) -> now);
      }
      call.put(key, builder.build(call.limits()));
      call.changed(key, event);
    } else if (call.delete(key)) {
      call.changed(key, KeyspaceEvent.DEL);
    }
    StatePropagation.ofSortedSet(call, key);
    call.reply().integer(places.size());
  }
}
