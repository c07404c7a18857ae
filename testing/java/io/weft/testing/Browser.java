package io.weft.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A page in headless Chromium, in the calling thread's network namespace. Selectors are CSS. */
public final class Browser implements AutoCloseable {
  private static final Path TOOLS = Path.of("..", "testing", "browser");

  private final Process driver = Programs.command(command()).redirectErrorStream(true).start();

  public Browser() throws IOException {}

  /** Skips the test without a browser. */
  public static void require() {
    var _ = command();
  }

  private static List<String> command() {
    Prerequisite browser = new Prerequisite("browser");
    browser.require(
        Files.isDirectory(TOOLS.resolve("node_modules")), "run npm ci --prefix testing/browser");
    return List.of(
        browser.program("node"),
        "--no-warnings",
        TOOLS.resolve("driver.js").toString(),
        browser.program("chromium"));
  }

  public void open(String url) throws IOException {
    call("open", url);
  }

  /** Waits for a visible element whose text contains a match of the regular expression. */
  public void await(String selector, String pattern) throws IOException {
    call("await", selector, pattern);
  }

  public List<String> texts(String selector) throws IOException {
    return List.of(call("texts", selector).split("\t", -1));
  }

  public int count(String selector) throws IOException {
    return Integer.parseInt(call("count", selector));
  }

  public void fill(String selector, String text) throws IOException {
    call("fill", selector, text);
  }

  public void click(String selector) throws IOException {
    call("click", selector);
  }

  public String evaluate(String expression) throws IOException {
    return call("evaluate", expression);
  }

  /** Sets the preferred colour scheme: "light" or "dark". */
  public void scheme(String name) throws IOException {
    call("scheme", name);
  }

  /** Sets the window's width in CSS pixels. */
  public void width(int pixels) throws IOException {
    call("width", Integer.toString(pixels));
  }

  public void screenshot(String name) throws IOException {
    call("screenshot", "target/screenshots/" + name + ".png");
  }

  /** Script errors and failed or blocked requests so far. */
  public String errors() throws IOException {
    return call("errors");
  }

  private String call(String... command) throws IOException {
    driver
        .outputWriter(StandardCharsets.UTF_8)
        .append(String.join("\t", command))
        .append('\n')
        .flush();
    StringBuilder failure = new StringBuilder(String.join(" ", command));
    for (String line; (line = driver.inputReader(StandardCharsets.UTF_8).readLine()) != null; ) {
      if (line.startsWith("ok\t")) {
        return line.substring("ok\t".length());
      }
      failure.append('\n').append(line);
      if (line.startsWith("error\t")) {
        break;
      }
    }
    throw new AssertionError(failure);
  }

  /** The driver closes Chromium at the end of its input. */
  @Override
  public void close() throws IOException {
    driver.getOutputStream().close();
    driver.onExit().completeOnTimeout(driver, 30, TimeUnit.SECONDS).join().destroy();
  }
}
