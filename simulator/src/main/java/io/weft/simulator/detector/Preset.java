package io.weft.simulator.detector;

import io.weft.gossip.Detector;
import io.weft.gossip.GossipConfig;

/**
 * The detectors compared: SWIM, Lifeguard and its components with the paper's settings (alpha 5,
 * beta 6, local health up to 8), and Weft's defaults.
 */
public enum Preset {
  SWIM,
  LHA_PROBE,
  LHA_SUSPICION,
  BUDDY,
  LIFEGUARD,
  /** Weft without witnesses, to isolate their effect. */
  WEFT_ALONE,
  WEFT;

  private static final int ALPHA = 5;
  private static final int BETA = 6;
  private static final int MAX_HEALTH = 8;

  private Detector detector() {
    return switch (this) {
      case SWIM -> Detector.SWIM;
      case LHA_PROBE -> new Detector(true, false, false, false, false, false);
      case LHA_SUSPICION -> new Detector(false, true, false, false, false, false);
      case BUDDY -> new Detector(false, false, true, false, false, false);
      case LIFEGUARD -> Detector.LIFEGUARD;
      case WEFT_ALONE -> new Detector(true, true, true, false, true, true);
      case WEFT -> Detector.WEFT;
    };
  }

  public GossipConfig config() {
    GossipConfig own = GossipConfig.defaults().withDetector(detector());
    return switch (this) {
      case SWIM, LHA_PROBE, LHA_SUSPICION, BUDDY, LIFEGUARD ->
          own.withSuspicion(ALPHA, BETA, MAX_HEALTH);
      case WEFT_ALONE, WEFT -> own;
    };
  }
}
