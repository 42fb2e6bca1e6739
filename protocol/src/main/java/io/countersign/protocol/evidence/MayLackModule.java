package io.countersign.protocol.evidence;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.io.IOException;
import java.util.List;

/**
 * A Jackson module that reads the absent fields named by {@link MayLack} as null. Every other field
 * stays required.
 */
final class MayLackModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  @Override
  public void setupModule(SetupContext context) {
    context.addValueInstantiators((config, type, usual) ->
        type.getBeanClass().isAnnotationPresent(MayLack.class) ? new Filling(usual) : usual);
  }

  private static final class Filling extends ValueInstantiator.Delegating {
    private static final long serialVersionUID = 1L;

    Filling(ValueInstantiator usual) {
      super(usual);
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer read)
        throws IOException {
      List<String> optional = List.of(getValueClass().getAnnotation(MayLack.class).value());
      for (SettableBeanProperty field : fields) {
        if (!read.hasParameter(field) && optional.contains(field.getName())) {
          read.assignParameter(field, null);
        }
      }
      return super.createFromObjectWith(context, fields, read);
    }
  }
}
