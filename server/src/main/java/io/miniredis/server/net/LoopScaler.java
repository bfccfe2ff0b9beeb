package io.miniredis.server.net;

/**
 * Decides from samples of the load how many event loops to use.
 *
 * <p>A further loop costs CPU time: wake-ups, smaller turns, and waits for shards. It gains nothing
 * if no core is free, or if all clients use one key or run scripts. So when a loop is saturated,
 * all loops get a trial, and stay in use only if they finish clearly more commands. A failed trial
 * is repeated ever more rarely. Loops leave again when fewer would have had room for a while.
 */
final class LoopScaler {
  /**
   * The interval between two load samples, in milliseconds. The other durations in this class are
   * counted in samples.
   */
  static final int SAMPLE_MILLIS = 100;

  private static final double SATURATED = 0.75;
  private static final double COMFORTABLE = 0.6;
  private static final double MIN_GAIN = 1.3;
  private static final int SATURATED_SAMPLES = 3;
  private static final int PHASE_SAMPLES = 3; // of a trial; clients move during the first
  private static final int CALM_SAMPLES = 10;
  private static final int STALL_SAMPLES = 100;
  private static final int MIN_PAUSE = 10;
  private static final int MAX_PAUSE = 160;

  /**
   * The load since the last sample.
   *
   * @param busiest the largest share of the time that a loop has worked
   * @param total the sum of these shares
   * @param rate the commands per second of all loops
   * @param stalled whether slow commands have occupied a loop all the time
   */
  record Sample(double busiest, double total, double rate, boolean stalled) {}

  private final int loops;
  private volatile int inUse = 1;
  private int saturated; // samples in a row
  private double rateBefore; // the best of these
  private int loopsBefore;
  private int trial; // samples that remain
  private double trialRate;
  private int pause; // samples until the next trial may begin
  private int nextPause = MIN_PAUSE;
  private int calm; // samples in a row; negative after a stall
  private int needed = 1; // the most loops that one of them needed

  LoopScaler(int loops) {
    this.loops = loops;
  }

  /** The number of loops to use. Any thread may ask. */
  int inUse() {
    return inUse;
  }

  void update(Sample sample) {
    pause = Math.max(0, pause - 1);
    if (sample.stalled) { // other clients must not wait for the next slow command
      inUse = loops;
      trial = 0;
      saturated = 0;
      calm = CALM_SAMPLES - STALL_SAMPLES;
    } else if (trial > 0) {
      continueTrial(sample);
    } else {
      shrinkIfCalm(sample);
      tryAllIfSaturated(sample);
    }
  }

  private void tryAllIfSaturated(Sample sample) {
    saturated = sample.busiest >= SATURATED && inUse < loops && pause == 0 ? saturated + 1 : 0;
    rateBefore = saturated > 1 ? Math.max(rateBefore, sample.rate) : sample.rate;
    if (saturated == SATURATED_SAMPLES) {
      saturated = 0;
      calm = 0;
      trial = 2 * PHASE_SAMPLES;
      trialRate = 0;
      loopsBefore = inUse;
      inUse = loops;
    }
  }

  /**
   * Advances a trial, which measures the throughput with all loops, and then with the former number
   * again. The second phase keeps JIT warm-up from counting as a gain.
   */
  private void continueTrial(Sample sample) {
    trial--;
    if (trial < PHASE_SAMPLES - 1) {
      rateBefore = Math.max(rateBefore, sample.rate);
    } else if (trial >= PHASE_SAMPLES && trial < 2 * PHASE_SAMPLES - 1) {
      trialRate += sample.rate / (PHASE_SAMPLES - 1);
    }
    if (trial % PHASE_SAMPLES != 0) {
      return;
    }
    double bestGain = (double) loops / loopsBefore;
    boolean gains = trialRate >= rateBefore * Math.min(MIN_GAIN, Math.sqrt(bestGain));
    inUse = gains && trial == 0 ? loops : loopsBefore;
    if (!gains) {
      trial = 0;
      pause = nextPause;
      nextPause = Math.min(MAX_PAUSE, 2 * nextPause);
    } else if (trial == 0) {
      nextPause = MIN_PAUSE;
    }
  }

  private void shrinkIfCalm(Sample sample) {
    int enough = Math.clamp((long) Math.ceil(sample.total / COMFORTABLE), 1, loops);
    if (enough >= inUse && calm >= 0) {
      calm = 0;
      return;
    }
    needed = calm > 0 ? Math.max(needed, enough) : enough;
    if (++calm == CALM_SAMPLES) {
      calm = 0;
      inUse = needed;
    }
  }
}
