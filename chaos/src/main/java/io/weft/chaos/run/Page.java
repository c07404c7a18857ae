package io.weft.chaos.run;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.databind.json.JsonMapper;

/** A self-contained HTML file: a template and its JSON data. */
public enum Page {
  /** The report of a run. */
  REPORT("report.html"),
  /** The index of a matrix. */
  INDEX("index.html");

  private final String file;

  Page(String file) {
    this.file = file;
  }

  /** The page's file name. */
  public String file() {
    return file;
  }

  /** Writes the page into a directory, replacing any previous version. */
  public void write(Path folder, Object data) throws IOException {
    // No text in it may end the script, whatever it says.
    String json = new JsonMapper().writeValueAsString(data).replace("<", "\\u003c");
    Files.writeString(
        folder.resolve(file),
        template("page.html").replace("<!--BODY-->", template(file)).replace("/*DATA*/null", json));
  }

  private static String template(String name) throws IOException {
    try (InputStream in = Page.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException(name + " is missing");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
