package io.weft.overlay.input;

import io.weft.collect.Cancellation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Unusable input. The message is one printable line and does not name the file. */
public final class InputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int line;

  /** An error on a line, counted from 1. */
  public InputException(int line, String message) {
    super(InputText.error(message));
    this.line = line;
  }

  /** Maps every item, even after one fails, and then throws the errors together. */
  public static <T, R> List<R> flatMapAll(List<T> items, Function<T, List<R>> parser) {
    List<R> results = new ArrayList<>();
    checkAll(items, item -> results.addAll(parser.apply(item)));
    return results;
  }

  /** Like {@link #flatMapAll}, for a step without a result. */
  public static <T> void checkAll(List<T> items, Consumer<T> step) {
    List<InputException> errors = new ArrayList<>();
    for (T item : items) {
      Cancellation.check();
      try {
        step.accept(item);
      } catch (InputException e) {
        errors.add(e);
      }
    }
    throwIfAny(errors);
  }

  /** Throws the first error, with the rest attached for {@link #all}. */
  public static void throwIfAny(List<InputException> errors) {
    if (!errors.isEmpty()) {
      errors.stream().skip(1).forEach(errors.getFirst()::addSuppressed);
      throw errors.getFirst();
    }
  }

  /** This error and the others that were found in the same input. */
  public Stream<InputException> all() {
    return Stream.concat(
        Stream.of(this),
        Stream.of(getSuppressed())
            .flatMap(other -> other instanceof InputException e ? e.all() : Stream.empty()));
  }

  /** The line, counted from 1. */
  public int line() {
    return line;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
