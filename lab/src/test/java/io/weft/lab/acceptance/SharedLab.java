package io.weft.lab.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Resolves {@link AcceptanceLab} parameters to one cluster that JUnit closes after the last test
 * class. Its users must inject no faults and must pick network names and subnets of their own.
 */
final class SharedLab implements BeforeAllCallback, ParameterResolver {
  static final int HOSTS = 3;

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == AcceptanceLab.class;
  }

  @Override
  public AcceptanceLab resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(SharedLab.class, _ -> start(), AcceptanceLab.class);
  }

  /** Skips here, because JUnit reports an abort during parameter resolution as an error. */
  @Override
  public void beforeAll(ExtensionContext context) {
    AcceptanceLab.requireNamespaces();
  }

  private static AcceptanceLab start() {
    try {
      return AcceptanceLab.up(HOSTS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
