package io.countersign.deploy.cli.internal.options;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the files that a command writes by default. Under sudo, root delivers these and the
 * outputs that the caller named, and refuses any other file from the service user. Subcommands and
 * subclasses inherit nothing.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Writes {
  DefaultOutput[] value();
}
