package io.weft.security;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type, or the public types of one package, as stable across releases: the types that the
 * user documentation shows, and those that their signatures reach. An enum may gain constants.
 * Everything else is internal, even if it is public.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.PACKAGE})
public @interface PublicApi {}
