package io.weft.simulator.fleet.run;

import io.weft.testing.Mutant;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongFunction;

/** Loads the product anew with a fault planted into it. */
final class MutantLoader extends ClassLoader {
  private final Mutant mutant;

  MutantLoader(Mutant mutant) {
    super(MutantLoader.class.getClassLoader());
    this.mutant = mutant;
  }

  /**
   * The first of the seeds from 1 on that ends in such a violation.
   *
   * @param as a part of its text
   * @return 0 when it is none of the first so many
   */
  long firstFound(String scenario, String as, int seeds) throws ReflectiveOperationException {
    for (long seed = 1; seed <= seeds; seed++) {
      if (finds(scenario, as, seed)) {
        return seed;
      }
    }
    return 0;
  }

  /** Whether this seed ends in such a violation. */
  boolean finds(String scenario, String as, long seed) throws ReflectiveOperationException {
    String found = trial(scenario).apply(seed);
    return !found.isEmpty() && found.contains(as);
  }

  /** Runs seeds in the world of this loader; each answers the first violation, or none. */
  @SuppressWarnings("unchecked") // the class is known
  private LongFunction<String> trial(String scenario) throws ReflectiveOperationException {
    var constructor = loadClass(MutantTrial.class.getName()).getDeclaredConstructor(String.class);
    constructor.setAccessible(true);
    return (LongFunction<String>) constructor.newInstance(scenario);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("io.weft.") && !name.startsWith("io.atomix.")) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = mutant.applyTo(name, in.readAllBytes(), this);
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
