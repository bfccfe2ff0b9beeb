package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.miniredis.server.MiniRedis;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The types that users see, and that their signatures name no internal type. */
@Tag("slow")
class ApiBorderTest {
  private static final String SERVER = "io.miniredis.server";
  private static final Set<JavaModifier> VISIBLE =
      Set.of(JavaModifier.PUBLIC, JavaModifier.PROTECTED);
  private static final Set<String> PACKAGES =
      Set.of(SERVER, SERVER + ".faults", SERVER + ".settings");

  /** The public types of these packages in the server's jar. */
  private static final List<JavaClass> API =
      new ClassFileImporter()
          .importUrl(MiniRedis.class.getProtectionDomain().getCodeSource().getLocation()).stream()
              .filter(type -> PACKAGES.contains(type.getPackageName()))
              .filter(ApiBorderTest::isVisible)
              .toList();

  @Test
  void theApiIsSmall() {
    assertThat(API)
        .extracting(type -> type.getName().substring(SERVER.length() + 1))
        .containsExactlyInAnyOrder(
            "Deployment",
            "MiniRedis",
            "MiniRedis$Builder",
            "MiniRedis$Connections",
            "MiniRedis$Data",
            "ServerOptions",
            "ServerSnapshot",
            "EmbeddedCluster",
            "EmbeddedCluster$Builder",
            "EmbeddedReplicationGroup",
            "EmbeddedReplicationGroup$Builder",
            "ServerClock",
            "PendingWork",
            "ReplicationLag",
            "Reply",
            "Journal",
            "JournalEntry",
            "CommandException",
            "settings.ConfigException",
            "faults.Faults",
            "faults.Fault",
            "faults.FaultCheck",
            "faults.FaultScope",
            "faults.ConnectScope");
  }

  @Test
  void signaturesNameOnlyTypesOfTheApiAndTheJdk() {
    assertThat(
            API.stream()
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> !Collections.disjoint(member.getModifiers(), VISIBLE))
                .filter(member -> typesOf(member).anyMatch(ApiBorderTest::isInternal)))
        .extracting(JavaMember::getFullName)
        .isEmpty();
  }

  @Test
  void noTypeExtendsAnInternalOne() {
    assertThat(
            API.stream()
                .flatMap(type ->
                    Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream()))
                .flatMap(supertype -> supertype.getAllInvolvedRawTypes().stream()))
        .noneMatch(ApiBorderTest::isInternal);
  }

  @Test
  void theJavadocHidesNothing() {
    assertThat(Repository.mainSources().filter(file -> Repository.read(file).contains("@hidden")))
        .isEmpty();
  }

  private static Stream<JavaClass> typesOf(JavaMember member) {
    List<JavaClass> thrown =
        member instanceof JavaCodeUnit code ? code.getExceptionTypes() : List.of();
    return Stream.concat(member.getAllInvolvedRawTypes().stream(), thrown.stream());
  }

  private static boolean isInternal(JavaClass type) {
    JavaClass base = type.getBaseComponentType();
    return !base.getPackageName().matches("javax?\\..*")
        && !base.isPrimitive()
        && !API.contains(base);
  }

  private static boolean isVisible(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass().map(ApiBorderTest::isVisible).orElse(true);
  }
}
