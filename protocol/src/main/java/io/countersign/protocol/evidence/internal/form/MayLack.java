package io.countersign.protocol.evidence.internal.form;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the components of a Java record that its JSON may omit. They are then null. An explicit
 * JSON null is refused.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MayLack {
  String[] value();
}
