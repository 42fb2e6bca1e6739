package io.countersign.protocol.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.stream.Stream;

/** Copies of a valid record that differ in one component, so that one check alone must notice. */
public final class Variants {
  private Variants() {}

  /** Returns a copy with one component replaced, or throws what the record's constructor throws. */
  public static <T extends Record> T with(T valid, String component, Object value) {
    RecordComponent[] all = valid.getClass().getRecordComponents();
    Object[] values = new Object[all.length];
    int changed = Stream.of(all).map(RecordComponent::getName).toList().indexOf(component);
    if (changed < 0) {
      throw new AssertionError(valid.getClass() + " has no component " + component);
    }
    try {
      for (int i = 0; i < all.length; i++) {
        values[i] = i == changed ? value : all[i].getAccessor().invoke(valid);
      }
      Class<?>[] types = Stream.of(all).map(RecordComponent::getType).toArray(Class<?>[]::new);
      @SuppressWarnings("unchecked") // The constructor is that of T's own class.
      Constructor<T> canonical = (Constructor<T>) valid.getClass().getConstructor(types);
      return canonical.newInstance(values);
    } catch (InvocationTargetException e) {
      throw (RuntimeException) e.getCause();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the record must be public", e);
    }
  }

  /** Asserts that the constructor refuses each value, with a message that contains the reason. */
  public static void assertRefused(
      Record valid, String component, String reason, Object... values) {
    for (Object value : values) {
      assertThatThrownBy(() -> with(valid, component, value), "%s = %s", component, value)
          .hasMessageContaining(reason);
    }
  }

  /** Asserts that the constructor takes each value. */
  public static void assertTakes(Record valid, String component, Object... values) {
    for (Object value : values) {
      assertThat(with(valid, component, value)).hasFieldOrPropertyWithValue(component, value);
    }
  }
}
