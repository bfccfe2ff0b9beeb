package io.miniredis.it.docs;

import io.miniredis.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The README and the tutorials of the released commit, with its client, against this server. */
@Tag("external")
class ReleasedTutorialsTest extends TutorialsTest {
  private final Path released = Checkout.released().root();

  @Override
  Path checkout() {
    return released;
  }

  /** The released pages show the output of Maven before 3.10. */
  @Override
  String read(String page) throws IOException {
    return super.read(page).replace("[INFO] BUILD FAILURE", "[ERROR] BUILD FAILURE");
  }
}
