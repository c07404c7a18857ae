package io.weft.simulator.whatif;

/** The simulation cannot make a prediction. */
public final class WhatIfException extends RuntimeException {
  private static final long serialVersionUID = 1;

  WhatIfException(String message) {
    super(message);
  }
}
