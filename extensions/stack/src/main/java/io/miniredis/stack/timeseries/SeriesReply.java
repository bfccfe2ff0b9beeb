package io.miniredis.stack.timeseries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.stack.timeseries.value.Label;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes series and their labels: a map in RESP3, an array of arrays in RESP2. */
final class SeriesReply {
  private static final int MAX_SELECTED = 50;

  private final boolean withLabels;
  private final List<String> selected;

  /** Reads the options WITHLABELS and SELECTED_LABELS. */
  SeriesReply(TsArguments args) {

    withLabels = args.has("WITHLABELS");
    boolean selects = args.has("SELECTED_LABELS");
    selected = selects ? args.list(args.after("SELECTED_LABELS")) : List.of();
    TsArguments.require(
        !(withLabels && selects), "cannot accept WITHLABELS and SELECT_LABELS together");
    TsArguments.require(selected.size() <= MAX_SELECTED, "reached max size for SELECT_LABELS");
    TsArguments.require(
        !selects || !selected.isEmpty(), "SELECT_LABELS should have at least 1 parameter");
  }

  static void entries(ReplyWriter reply, int count) {
    if (reply.protocol() == 3) {
      reply.map(count);
    } else {
      reply.array(count);
    }
  }

  /** Begins an entry with a name and the given number of fields. */
  static void entry(ReplyWriter reply, String name, int fields) {
    if (reply.protocol() != 3) {
      reply.array(1L + fields);
    }
    text(reply, name);
    if (reply.protocol() == 3 && fields > 1) {
      reply.array(fields);
    }
  }

  static void text(ReplyWriter reply, @Nullable String text) {
    if (text == null) {
      reply.nil();
    } else {
      reply.bulk(text.getBytes(ISO_8859_1));
    }
  }

  static void allLabels(ReplyWriter reply, List<Label> labels) {
    entries(reply, labels.size());
    for (Label label : labels) {
      entry(reply, label.name(), 1);
      text(reply, label.value());
    }
  }

  /** Writes the labels that the options ask for. */
  void labels(ReplyWriter reply, List<Label> labels) {
    if (withLabels) {
      allLabels(reply, labels);
      return;
    }
    entries(reply, selected.size());
    for (String name : selected) {
      Optional<Label> label =
          labels.stream().filter(l -> l.name().equalsIgnoreCase(name)).findFirst();
      entry(reply, label.map(Label::name).orElse(name), 1);
      text(reply, label.map(Label::value).orElse(null));
    }
  }
}
