package io.weft.vxlan.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.TableEditor;
import io.weft.vxlan.testing.ModelKernel;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ModelNftablesTest extends TableReconcilerContract {
  private final ModelKernel model = new ModelKernel();

  @Override
  Kernel open() {
    return model;
  }

  @Override
  void tamper(Consumer<TableEditor> edits) {
    model.nftables().tamper(TABLE, edits);
  }

  @Test
  void aRejectedChangeIsRetried() {
    contents.add(peer(2));
    model.nftables().reject(true);
    assertThatThrownBy(this::apply).isInstanceOf(LibcException.class);
    model.nftables().reject(false);
    apply();
    assertInstalled();
  }

  @Test
  void equalRulesCostNoTransaction() {
    apply();
    assertThat(model.nftables().generation()).isOne();
  }
}
