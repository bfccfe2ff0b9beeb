package io.miniredis.search.execution;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.query.QueryOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The scoring functions of Redis. Lucene's own would rank differently. */
final class Scorer {
  private static final float K1 = 1.2f;
  private static final float B = 0.75f;
  private static final float LEGACY_B = 0.5f;

  private final Formula formula;
  private final QueryOptions options;
  private final double averageLength;
  private final boolean explains;

  /** A stack of the explanations that have no parent yet. */
  private final List<ScoreExplanation> steps = new ArrayList<>();

  /** The values of SCORER, with an underscore for the dot. */
  enum Formula {
    BM25STD,
    BM25STD_NORM,
    BM25STD_TANH,
    BM25,
    TFIDF,
    TFIDF_DOCNORM,
    DISMAX,
    DOCSCORE,
    HAMMING;

    static Formula named(String name) {
      for (Formula formula : values()) {
        if (formula.name().replace('_', '.').equals(name)) {
          return formula;
        }
      }
      throw SearchError.QUERY_BAD.of("No such scorer " + name);
    }
  }

  Scorer(QueryOptions options, double averageLength) {
    this.options = options;
    this.averageLength = averageLength;
    formula = Formula.named(options.scorer);
    explains = options.explainsScores;
  }

  /** The score of the iterator's current document. */
  double score(QueryIterator root, IndexedDocument document) throws IOException {
    steps.clear();
    return switch (formula) {
      case BM25STD, BM25STD_NORM -> bm25(root, document);
      case BM25STD_TANH -> tanh(bm25(root, document));
      case BM25 -> legacyBm25(root, document);
      case TFIDF -> tfIdf(root, document, document.maxFrequency());
      case TFIDF_DOCNORM -> tfIdf(root, document, document.length());
      case DISMAX -> words(root, document);
      case DOCSCORE -> documentScore(document);
      case HAMMING -> hamming(document.payload());
    };
  }

  /** Whether a score depends on the other hits. */
  boolean normalizes() {
    return formula == Formula.BM25STD_NORM;
  }

  /**
   * The ranking for {@code *} among documents with equal scores of their own; null if it varies.
   */
  @Nullable Ranking wildcardRanking() {
    return switch (formula) {
      case BM25STD, BM25STD_NORM, BM25STD_TANH -> Ranking.SHORTEST_FIRST;
      case BM25, DISMAX, DOCSCORE -> Ranking.OLDEST_FIRST;
      case TFIDF, TFIDF_DOCNORM, HAMMING -> null;
    };
  }

  /** Whether every document of an iterator has the score 0, as those of numeric ranges have. */
  boolean givesZeroTo(QueryIterator node) {
    if (formula != Formula.BM25STD && formula != Formula.BM25STD_TANH) {
      return false;
    }
    return node.weight == 0
        || node instanceof BitSetIterator
        || node instanceof NotIterator
        || (!node.children.isEmpty() && node.children.stream().allMatch(this::givesZeroTo));
  }

  /** The explanation of the last score; null without EXPLAINSCORE. */
  @Nullable ScoreExplanation explanation() {
    return steps.isEmpty() ? null : steps.get(0);
  }

  /** Divides the scores of BM25STD.NORM by the highest one. */
  void normalize(List<Hit> hits) {
    double max =
        formula == Formula.BM25STD_NORM ? hits.stream().mapToDouble(Hit::score).max().orElse(0) : 0;
    if (max > 0) {
      hits.replaceAll(hit -> normalized(hit, max));
    }
  }

  private Hit normalized(Hit hit, double max) {
    steps.clear();
    if (hit.explanation() != null) {
      steps.addAll(hit.explanation().children());
      explain(
          steps.size(),
          "Final BM25STD.NORM: %.2f = Original Score: %.2f / Max Score: %.2f",
          hit.score() / max,
          hit.score(),
          max);
    }
    return new Hit(
        hit.document(), hit.score() / max, hit.distances(), hit.matchedTerms(), explanation());
  }

  private double bm25(QueryIterator root, IndexedDocument document) throws IOException {
    double words = words(root, document);
    if (explains) {
      explain(1, "Final BM25 : words BM25 %.2f * document score %.2f", words, document.score());
    }
    return words * document.score();
  }

  private double tanh(double score) {
    if (explains) {
      explain(
          1,
          "Final Normalized BM25 : tanh(stretch factor 1/%d * Final BM25 %.2f)",
          options.tanhFactor,
          score);
    }
    return Math.tanh(score / options.tanhFactor);
  }

  private double legacyBm25(QueryIterator root, IndexedDocument document) throws IOException {
    double words = words(root, document);
    int slop = Proximity.penalty(root.scoring());
    if (explains) {
      explain(
          1,
          "Final BM25 : words BM25 %.2f * document score %.2f / slop %d",
          words,
          document.score(),
          slop);
    }
    return words * document.score() / slop;
  }

  private double tfIdf(QueryIterator root, IndexedDocument document, long norm) throws IOException {
    if (norm == 0) {
      if (explains) {
        explain(0, "Document %s is 0", formula == Formula.TFIDF ? "max frequency" : "length");
      }
      return 0;
    }
    double words = words(root, document);
    int slop = Proximity.penalty(root.scoring());
    if (explains) {
      explain(
          1,
          "Final TFIDF : words TFIDF %.2f * document score %.2f / norm %d / slop %d",
          words,
          document.score(),
          norm,
          slop);
    }
    return words * document.score() / norm / slop;
  }

  private double documentScore(IndexedDocument document) {
    if (explains) {
      explain(0, "Document's score is %.2f", document.score());
    }
    return document.score();
  }

  private double hamming(byte @Nullable [] payload) {
    if (payload == null || payload.length == 0 || payload.length != options.payload.length) {
      if (explains) {
        explain(0, "Payloads provided to scorer vary in length");
      }
      return 0;
    }
    long bits = 0;
    for (int i = 0; i < payload.length; i++) {
      bits += Integer.bitCount((payload[i] ^ options.payload[i]) & 0xff);
    }
    if (explains) {
      explain(
          0,
          "String length is %d. Bit count is %d. Result is (1 / count + 1) = %.2f",
          payload.length,
          bits,
          1.0 / (bits + 1));
    }
    return 1.0 / (bits + 1);
  }

  /** The part of the score that the matched terms give. */
  private double words(QueryIterator node, IndexedDocument document) throws IOException {
    List<QueryIterator> children = node.scoring();
    if (children.isEmpty()) {
      return leaf(node, document);
    }
    boolean takesBest = formula == Formula.DISMAX && node instanceof UnionIterator;
    double total = 0;
    for (int i = 0; i < children.size(); i++) {
      double score = words(children.get(i), document);
      total = takesBest ? Math.max(total, score) : total + score;
    }
    if (explains) {
      String form =
          switch (formula) {
            case TFIDF, TFIDF_DOCNORM -> "(Weight %.2f * total children TFIDF %.2f)";
            case DISMAX -> "%3$.2f = Weight %1$.2f * children DISMAX %2$.2f";
            default -> "(Weight %.2f * children BM25 %.2f)";
          };
      explain(children.size(), form, node.weight, total, node.weight * total);
    }
    return node.weight * total;
  }

  private double leaf(QueryIterator node, IndexedDocument document) throws IOException {
    // A leaf with children is a negation, or an optional part that does not match.
    long frequency =
        node instanceof TermIterator term ? term.frequency() : node.children.isEmpty() ? 1 : 0;
    return switch (formula) {
      case TFIDF, TFIDF_DOCNORM -> tfIdfLeaf(node, frequency);
      case DISMAX -> disMaxLeaf(node, frequency);
      case BM25 -> legacyBm25Leaf(node, frequency);
      default -> bm25Leaf(node, frequency, document.length());
    };
  }

  private double tfIdfLeaf(QueryIterator node, long frequency) {
    double idf = node instanceof TermIterator term ? term.idf : 1;
    double score = node.weight * frequency * idf;
    if (explains) {
      String form =
          node instanceof TermIterator
              ? "(TFIDF %.2f = Weight %.2f * TF %d * IDF %.2f)"
              : "(TFIDF %.2f = Weight %.2f * Frequency %d)";
      explain(0, form, score, node.weight, frequency, idf);
    }
    return score;
  }

  private double disMaxLeaf(QueryIterator node, long frequency) {
    if (explains) {
      explain(
          0,
          "DISMAX %.2f = Weight %.2f * Frequency %d",
          node.weight * frequency,
          node.weight,
          frequency);
    }
    return node.weight * frequency;
  }

  private double legacyBm25Leaf(QueryIterator node, long frequency) {
    double idf = node instanceof TermIterator term ? term.idf : 1;
    double score =
        node.weight
            * idf
            * frequency
            / (frequency + K1 * (1 - LEGACY_B + LEGACY_B * averageLength));
    if (explains) {
      explain(
          0,
          "(%.2f = Weight %.2f * IDF %.2f * F %d / (F %<d + k1 1.2 * (1 - b 0.5 + b 0.5 * Average Len %.2f)))",
          score,
          node.weight,
          idf,
          frequency,
          averageLength);
    }
    return score;
  }

  private double bm25Leaf(QueryIterator node, double frequency, long length) {
    if (frequency == 0 || averageLength == 0 || node instanceof BitSetIterator) {
      if (explains) {
        explain(0, "Irrelevant token -> score is 0");
      }
      return 0;
    }
    double idf = node instanceof TermIterator term ? term.bm25Idf : 1;
    double score =
        node.weight
            * idf
            * frequency
            * (K1 + 1)
            / (frequency + K1 * (1 - B + B * length / averageLength));
    if (explains) {
      explain(
          0,
          "%s: (%.2f = Weight %.2f * IDF %.2f * (F %.2f * (k1 1.2 + 1)) / (F %<.2f + k1 1.2 *"
              + " (1 - b 0.75 + b 0.75 * Doc Len %d / Average Doc Len %.2f)))",
          node instanceof TermIterator ? node.term() : "*",
          score,
          node.weight,
          idf,
          frequency,
          length,
          averageLength);
    }
    return score;
  }

  /** Replaces the given number of explanations on top of the stack with their parent. */
  private void explain(int children, String form, Object... values) {
    List<ScoreExplanation> top = steps.subList(steps.size() - children, steps.size());
    ScoreExplanation parent =
        new ScoreExplanation(String.format(Locale.ROOT, form, values), List.copyOf(top));
    top.clear();
    steps.add(parent);
  }
}
