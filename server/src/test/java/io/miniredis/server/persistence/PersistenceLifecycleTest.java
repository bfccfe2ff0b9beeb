package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.PersistenceLifecycle.State;
import org.junit.jupiter.api.Test;

class PersistenceLifecycleTest {
  private final PersistenceLifecycle lifecycle = new PersistenceLifecycle();

  @Test
  void aLoadThatOutlastsTheServerStartsNoJobs() {
    lifecycle.beginLoading();
    lifecycle.abandon();

    assertThat(lifecycle.end()).isEqualTo(State.LOADING);
    assertThat(lifecycle.endLoading(true)).isFalse();
    assertThat(lifecycle.state().runsJobs()).isFalse();
  }

  @Test
  void aFailedLoadIsNeverSaved() {
    lifecycle.beginLoading();
    lifecycle.endLoading(false);

    assertThat(lifecycle.end().savesAtEnd()).isFalse();
  }

  @Test
  void jobsResumeAfterAFailedFinalSave() {
    lifecycle.runWithoutLoading();
    lifecycle.beginFinalSave();
    assertThat(lifecycle.state().runsJobs()).isFalse();

    lifecycle.endFinalSave(FinalSaveResult.FAILED);

    assertThat(lifecycle.state()).isEqualTo(State.RUNNING);
  }

  @Test
  void dataThatIsAbandonedDuringTheFinalSaveStaysAbandoned() {
    lifecycle.runWithoutLoading();
    lifecycle.beginFinalSave();
    lifecycle.abandon();
    lifecycle.endFinalSave(FinalSaveResult.FAILED);

    assertThat(lifecycle.state()).isEqualTo(State.ABANDONED);
  }

  @Test
  void aJobThatFailsWhileTheEndWaitsForItPreventsTheSave() {
    lifecycle.runWithoutLoading();
    lifecycle.end();
    assertThat(lifecycle.state().savesAtEnd()).isTrue();

    lifecycle.abandon();

    assertThat(lifecycle.state()).isEqualTo(State.ENDED);
  }
}
