package io.countersign.client.internal.pkcs11;

import io.countersign.protocol.thresholdrsa.Octets;
import java.net.ProtocolException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads and answers the attribute templates of {@code C_FindObjectsInit} and {@code
 * C_GetAttributeValue}.
 */
final class Templates {
  private Templates() {}

  /** Reads a search template, which is the last argument of its call. */
  static Predicate<TokenObject> search(RpcReader in) throws ProtocolException {
    Predicate<TokenObject> matches = object -> true;
    for (int left = in.count(); left > 0; left--) {
      Optional<Attribute> known = Attribute.of(in.uint32());
      if (known.isEmpty() || in.oneByte() == 0) {
        // No object has it. Its encoding is unknown here, so the rest cannot be read.
        return object -> false;
      }
      Attribute attribute = known.get();
      in.uint32(); // The value's length in the caller's memory.
      Octets wanted =
          switch (attribute.kind) {
            case FLAG -> TokenObject.flag(in.oneByte() != 0);
            case NUMBER -> TokenObject.number(in.ulong());
            case BYTES -> Octets.of(in.string());
          };
      matches = matches.and(object -> Objects.equals(wanted, object.attributes().get(attribute)));
    }
    in.end();
    return matches;
  }

  /** Writes each requested value, or that it is unavailable, and then the call's return value. */
  static void answer(TokenObject object, RpcReader in, RpcWriter out) throws ProtocolException {
    ReturnValue result = ReturnValue.OK;
    int count = in.count();
    out.uint32(count);
    for (int i = 0; i < count; i++) {
      int type = in.uint32();
      long capacity = Integer.toUnsignedLong(in.uint32());
      Optional<Attribute> attribute = Attribute.of(type);
      Optional<Octets> value = attribute.map(object.attributes()::get);
      out.uint32(type);
      if (value.isEmpty()) {
        out.oneByte(0);
        result =
            Attribute.isSecret(type) && object.signingKey().isPresent()
                ? ReturnValue.ATTRIBUTE_SENSITIVE
                : ReturnValue.ATTRIBUTE_TYPE_INVALID;
      } else if (capacity != 0 && capacity < value.get().length()) {
        out.oneByte(0);
        result = ReturnValue.BUFFER_TOO_SMALL;
      } else {
        byte[] bytes = value.get().toByteArray();
        out.oneByte(1).uint32(bytes.length);
        if (attribute.orElseThrow().kind == Attribute.Kind.BYTES) {
          out.uint32(bytes.length);
        }
        out.bytes(bytes);
      }
    }
    out.ulong(result.code);
  }
}
