package io.miniredis.search.query;

import io.miniredis.search.schema.Field;
import io.miniredis.server.command.shared.PrintfDouble;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the tree of a query for FT.EXPLAIN. */
public final class QueryExplainer {
  private final StringBuilder out = new StringBuilder();
  private int depth;

  private QueryExplainer() {}

  /** The lines, each with its line feed. */
  public static String explain(QueryNode root) {
    QueryExplainer explainer = new QueryExplainer();
    explainer.line(root, null);
    return explainer.out.toString();
  }

  private void line(QueryNode node, @Nullable List<Field> fields) {
    if (node instanceof QueryNode.InFields in) {
      line(in.child(), fields == null ? in.fields() : in.within(fields));
      return;
    }
    out.append("  ".repeat(depth));
    if (fields != null) {
      out.append(
          fields.isEmpty()
              ? "@NULL:"
              : fields.stream().map(Field::name).collect(Collectors.joining("|", "@", ":")));
    }
    print(node, fields);
    out.append('\n');
  }

  private void print(QueryNode node, @Nullable List<Field> fields) {
    switch (node) {
      case QueryNode.All _ -> out.append("<WILDCARD>");
      case QueryNode.Nothing _ -> out.append("<empty>");
      case QueryNode.Term n -> out.append(n.text().isEmpty() ? "\"\"" : n.text());
      case QueryNode.Expansion n -> out.append(n.text()).append("(expanded)");
      case QueryNode.TermPattern n -> pattern(n);
      case QueryNode.Fuzzy n -> format("FUZZY{%s}", n.text());
      case QueryNode.Phrase n -> block("EXACT ", n.children(), fields);
      case QueryNode.Intersection n -> block("INTERSECT ", n.children(), fields);
      case QueryNode.Union n -> block("UNION ", n.children(), fields);
      case QueryNode.Not n -> block("NOT", List.of(n.child()), fields);
      case QueryNode.Optional n -> block("OPTIONAL", List.of(n.child()), fields);
      case QueryNode.Tags n -> block("TAG:@" + n.field().name() + " ", n.children(), null);
      case QueryNode.InFields n -> print(n.child(), n.fields());
      case QueryNode.Attributed n -> attributed(n, fields);
      case QueryNode.NumericRange n -> out.append(range(n));
      case QueryNode.GeoRadius n -> {
        GeoCircle c = n.circle();
        format(
            "GEO %s:{%f,%f --> %f %s}",
            n.field().name(), c.longitude(), c.latitude(), c.radius(), c.unit());
      }
      case QueryNode.Shape n -> format("GEOSHAPE{%d %s}", n.relation().ordinal() + 1, n.wkt());
      case QueryNode.Missing n -> format("ISMISSING{%s}", n.field().name());
      case QueryNode.Keys n -> format("IDS {%s}", String.join(",", n.keys()));
      case QueryNode.Knn n -> knn(n);
      case QueryNode.VectorRange n ->
          format(
              "VECTOR {Vectors that are within %s distance radius from %s}",
              PrintfDouble.of(n.radius(), 6), n.vector().explain());
    }
  }

  private void block(String title, List<QueryNode> children, @Nullable List<Field> fields) {
    out.append(title).append("{\n");
    depth++;
    children.forEach(child -> line(child, fields));
    depth--;
    out.append("  ".repeat(depth)).append('}');
  }

  private void pattern(QueryNode.TermPattern pattern) {
    String form =
        switch (pattern.kind()) {
          case PREFIX -> "PREFIX{%s*}";
          case SUFFIX -> "SUFFIX{*%s}";
          case INFIX -> "INFIX{*%s*}";
          case WILDCARD -> "WILDCARD{%s}";
        };
    format(form, pattern.text());
  }

  private void knn(QueryNode.Knn knn) {
    out.append("VECTOR ");
    if (!(knn.filter() instanceof QueryNode.All)) {
      block("", List.of(knn.filter()), null);
      out.append(" => ");
    }
    format("{K=%d nearest vectors to %s}", knn.k(), knn.vector().explain());
  }

  private void attributed(QueryNode.Attributed node, @Nullable List<Field> fields) {
    print(node.child(), fields);
    QueryAttributes given = node.attributes();
    boolean inOrder = Boolean.TRUE.equals(given.inOrder());
    String text =
        (given.weight() == 1 ? "" : " $weight: " + PrintfDouble.of(given.weight(), 6) + ";")
            + (given.slop() < 0 ? "" : " $slop: " + given.slop() + ";")
            + (given.slop() < 0 && !inOrder ? "" : " $inorder: " + inOrder + ";");
    if (!text.isEmpty()) {
      format(" => {%s }", text);
    }
  }

  private static String range(QueryNode.NumericRange range) {
    return "NUMERIC {"
        + fixed(range.min().value())
        + less(range.min())
        + "@"
        + range.field().name()
        + less(range.max())
        + fixed(range.max().value())
        + "}";
  }

  private static String less(QueryNode.Bound bound) {
    return bound.inclusive() ? " <= " : " < ";
  }

  private static String fixed(double value) {
    return String.format(Locale.ROOT, "%f", value).replace("Infinity", "inf");
  }

  private void format(String form, Object... values) {
    out.append(String.format(Locale.ROOT, form, values));
  }
}
