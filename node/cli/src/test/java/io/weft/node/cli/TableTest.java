package io.weft.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.table.Table;
import org.junit.jupiter.api.Test;

class TableTest {
  @Test
  void columnsAreAsWideAsTheirWidestCellAndNothingIsADash() {
    assertThat(new Table("A", "LONG").row("longer", null).row("", 5).format())
        .isEqualTo("A       LONG\nlonger  -\n-       5\n");
  }

  @Test
  void aWidthLimitWrapsTheWidestCellsAndLosesNothing() {
    Table table =
        new Table("NAME", "SELECT", "N").row("database", "app=db,tier=back,team=payments", 7);
    assertThat(table.format(120)).isEqualTo(table.format());
    assertThat(table.format(30))
        .isEqualTo(
            """
            NAME      SELECT             N
            database  app=db,tier=back,  7
                      team=payments
            """);
    String unbroken = new Table("A", "B").row("x".repeat(300), "y".repeat(300)).format(40);
    assertThat(unbroken.lines()).allMatch(line -> line.length() <= 40);
    assertThat(unbroken.replaceAll("[^xy]", "")).hasSize(600);
  }

  @Test
  void tableNeutralizesTerminalControlCharacters() {
    assertThat(new Table("NAME").row("a\u001b[2J\nb").format()).isEqualTo("NAME\na?[2J?b\n");
    assertThat(Table.printable("\u009b2J \u202e \u2028 \u2029 \u007f é"))
        .isEqualTo("?2J ? ? ? ? é");
  }
}
