package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.channels.FileChannel;

/** Loads a running lab's state for each command, and updates it under the lab's lock. */
final class LabStore {
  private final LabDirectory folder;

  LabStore(LabDirectory folder) {
    this.folder = folder;
  }

  /** Changes the lab and returns its new state. */
  interface Change {
    LabState apply(LabState state) throws IOException;
  }

  LabView update(Change change) throws IOException {
    state();
    try (FileChannel _ = folder.lock()) {
      LabState next = change.apply(state());
      folder.write(next);
      return LabView.of(next);
    }
  }

  /** The current state; fails unless the lab is completely up. */
  LabState state() {
    LabState state =
        folder
            .read()
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.NOT_FOUND_OR_FALSE,
                    "lab "
                        + folder.name()
                        + " is not up: create it with 'weft lab up"
                        + nameFlag()
                        + "'"));
    if (!state.complete()) {
      throw incomplete();
    }
    return state;
  }

  /** The router's namespace. */
  LabState.Namespace wire(LabState state) {
    LabState.Namespace wire = state.wire();
    if (wire == null) {
      throw incomplete();
    }
    return wire;
  }

  private ApiException incomplete() {
    return new ApiException(
        ErrorKind.NOT_FOUND_OR_FALSE,
        "lab "
            + folder.name()
            + " is still starting, or its creation was interrupted: remove it with 'weft lab down"
            + nameFlag()
            + "'");
  }

  /** The flag that selects this lab, for commands suggested in errors. */
  String nameFlag() {
    return folder.name().equals("default") ? "" : " --name " + folder.name();
  }
}
