package io.miniredis.it.docs;

import io.miniredis.testkit.Checkout;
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
}
