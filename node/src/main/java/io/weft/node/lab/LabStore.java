package io.weft.node.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.channels.FileChannel;

/** The state of a lab that is up: read anew for each command, and changed under the lab's lock. */
final class LabStore {
  private final LabFolder folder;

  LabStore(LabFolder folder) {
    this.folder = folder;
  }

  /** Does something to the lab, and says what its state is then. */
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

  /**
   * The state as it is now.
   *
   * @throws ApiException when the lab is not up, or not whole
   */
  LabState state() {
    LabState state =
        folder
            .read()
            .orElseThrow(
                () ->
                    new ApiException(
                        ErrorKind.NOT_FOUND_OR_FALSE,
                        "lab "
                            + folder.name()
                            + " is not up: create it with 'weft lab up"
                            + nameFlag()
                            + "'"));
    if (!state.complete()) {
      throw notWhole();
    }
    return state;
  }

  /** The router's namespace, which every lab has that is whole. */
  LabState.Namespace wire(LabState state) {
    LabState.Namespace wire = state.wire();
    if (wire == null) {
      throw notWhole();
    }
    return wire;
  }

  private ApiException notWhole() {
    return new ApiException(
        ErrorKind.NOT_FOUND_OR_FALSE,
        "lab "
            + folder.name()
            + " is still starting, or its creation was interrupted: remove it with 'weft lab down"
            + nameFlag()
            + "'");
  }

  /** What a command that an error suggests needs to mean this lab. */
  String nameFlag() {
    return folder.name().equals("default") ? "" : " --name " + folder.name();
  }
}
