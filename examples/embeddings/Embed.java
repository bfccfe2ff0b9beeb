import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the embeddings of SemanticSearchExample: 384 signed bytes for each line of its texts. After
 * a change of the texts, run in this folder:
 *
 * <pre>
 * mvn -q dependency:build-classpath -Dmdep.outputFile=target/classpath
 * java -Dai.djl.offline=true -cp "$(cat target/classpath)" Embed.java
 * </pre>
 */
public final class Embed {
  private static final Path FOLDER = Path.of("../src/main/resources/io/miniredis/examples");

  public static void main(String[] args) throws IOException {
    EmbeddingModel model = new AllMiniLmL6V2QuantizedEmbeddingModel();
    for (String name : new String[] {"tips", "questions"}) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      for (String line : Files.readAllLines(FOLDER.resolve(name + ".tsv"))) {
        out.write(quantize(model.embed(line.split("\t")[1]).content().vector()));
      }
      Files.write(FOLDER.resolve(name + ".int8"), out.toByteArray());
    }
  }

  /** Scales the largest component to 127. The cosine does not depend on the scale. */
  private static byte[] quantize(float[] vector) {
    float largest = 0;
    for (float component : vector) {
      largest = Math.max(largest, Math.abs(component));
    }
    byte[] bytes = new byte[vector.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) Math.round(vector[i] * Byte.MAX_VALUE / largest);
    }
    return bytes;
  }
}
