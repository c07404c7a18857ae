package io.weft.testing;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ways in which editors and shells save the same text. */
public enum SavedAs {
  CRLF,
  NO_FINAL_NEWLINE,
  UTF8_WITH_BOM,
  POWERSHELL,
  UTF16_BIG_ENDIAN;

  public Path write(Path file, String text) throws IOException {
    String crlf = text.replace("\n", "\r\n");
    return Files.write(
        file,
        switch (this) {
          case CRLF -> crlf.getBytes(UTF_8);
          case NO_FINAL_NEWLINE -> text.stripTrailing().getBytes(UTF_8);
          case UTF8_WITH_BOM -> ("\uFEFF" + crlf).getBytes(UTF_8);
          case POWERSHELL -> ("\uFEFF" + crlf).getBytes(UTF_16LE);
          case UTF16_BIG_ENDIAN -> ("\uFEFF" + text).getBytes(UTF_16BE);
        });
  }
}
