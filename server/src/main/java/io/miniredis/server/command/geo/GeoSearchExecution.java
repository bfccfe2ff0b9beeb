package io.miniredis.server.command.geo;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.command.shared.TopCandidates;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.GeoShape;
import io.miniredis.server.value.sortedset.ScoreRange;
import io.miniredis.server.value.sortedset.SortedSetBuilder;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;
import io.miniredis.server.value.string.GeoHash;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Runs a {@link GeoQuery} and replies with the members found, or stores them. */
final class GeoSearchExecution {
  private static final int PLACE_BYTES = 68; // a GeoPoint, and its places in lists and in the sort

  private GeoSearchExecution() {}

  /**
   * Runs the query.
   *
   * @param event the keyspace event of a stored result
   */
  static void run(Call call, GeoQuery query, KeyspaceEvent event) {
    SortedSetValue set = query.set;
    List<GeoPoint> places = set == null ? List.of() : find(call, set, query);
    if (query.storeKey != 0) {
      store(call, query, places, event);
    } else {
      reply(call.reply(), query, places);
    }
  }

  private static List<GeoPoint> find(Call call, SortedSetValue set, GeoQuery query) {
    boolean isWorthEvicting = query.storeKey != 0 || query.count == 0;
    HeapMeter heap =
        call.memory().newMeter(isWorthEvicting ? () -> measure(call, set, query) : null);
    ToDoubleFunction<GeoPoint> rank = place -> query.order * place.distance();
    Comparator<GeoPoint> order = Comparator.comparingDouble(rank);
    TopCandidates<GeoPoint> places =
        new TopCandidates<>(wanted(query), order, GeoSearchExecution::bytes, heap);
    forEach(set, query, places::offer);
    return query.order == 0 ? places.unsorted() : places.sorted(rank);
  }

  private static int wanted(GeoQuery query) {
    return query.count == 0 ? Integer.MAX_VALUE : (int) Math.min(query.count, Integer.MAX_VALUE);
  }

  private static long bytes(GeoPoint place) {
    return HeapSize.ofBytes(place.member().length) + PLACE_BYTES;
  }

  /** Visits the places in the shape; with ANY, only as many as are wanted. */
  private static void forEach(SortedSetValue set, GeoQuery query, Consumer<GeoPoint> visitor) {
    GeoShape shape = query.shape();
    long left = query.any ? query.count : Long.MAX_VALUE;
    for (ScoreRange range : shape.ranges()) {
      SortedSetCursor c = set.scores(range, false);
      while (left > 0 && c.next()) {
        double longitude = GeoHash.longitude(c.score());
        double latitude = GeoHash.latitude(c.score());
        double distance = shape.distance(longitude, latitude);
        if (!Double.isNaN(distance)) {
          byte[] member = c.member().toBytes();
          visitor.accept(new GeoPoint(member, c.score(), distance, longitude, latitude));
          left--;
        }
      }
    }
  }

  /** The memory of the whole command, if the places that it returns are of average length. */
  private static MemoryNeed measure(Call call, SortedSetValue set, GeoQuery query) {
    IntSummaryStatistics lengths = new IntSummaryStatistics();
    forEach(set, query, place -> lengths.accept(place.member().length));
    int length = (int) Math.ceil(lengths.getAverage());
    long candidates = TopCandidates.mostKept(lengths.getCount(), wanted(query));
    long working = candidates * (HeapSize.ofBytes(length) + PLACE_BYTES);
    if (query.storeKey == 0) {
      return MemoryNeed.working(working + lengths.getSum()); // with the reply
    }
    long size = Math.min(lengths.getCount(), wanted(query));
    long stored = size * SortedSetValue.memberBytes(length);
    return needToStore(call, query.storeKey, size, size * length, stored, working);
  }

  /**
   * Returns the memory that it takes to store places.
   *
   * @param length of all their names
   * @param stored the bytes of their sorted set
   */
  private static MemoryNeed needToStore(
      Call call, int key, long size, long length, long stored, long working) {
    long logged = StatePropagation.bytesOfSortedSet(call, key, size, length);
    return StoredResult.need(
        call, key, stored, working + size * SortedSetBuilder.WORKING_BYTES, logged);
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
    long length = 0;
    long stored = 0;
    for (GeoPoint place : places) {
      length += place.member().length;
      stored += SortedSetValue.memberBytes(place.member().length);
    }
    call.memory().reserve(needToStore(call, key, places.size(), length, stored, 0));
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
