package io.countersign.protocol.evidence.internal.form;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The latest version that a record type with a component {@code int v} can be read from. Without
 * this annotation it is 1. See {@link Versions}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ReadsUpTo {
  /** Returns the version. */
  int value();

  /**
   * Returns the text fields that version 1 lacks. Each is left out when it is empty. The record's
   * constructor checks that the version fits them.
   */
  String[] adds() default {};
}
