package io.countersign.protocol.engine.internal;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The native memory of one PKCS#11 call, erased when it is closed. Fields follow each other without
 * padding: on Unix a CK_ULONG is as wide as a pointer, and on Windows structures are packed.
 */
final class CryptokiMemory implements AutoCloseable {
  private final List<Memory> blocks = new ArrayList<>();

  Memory zeros(long length) {
    Memory block = new Memory(length);
    block.clear();
    blocks.add(block);
    return block;
  }

  Memory copy(byte[] bytes) {
    Memory block = zeros(bytes.length);
    block.write(0, bytes, 0, bytes.length);
    return block;
  }

  /** Lays out a structure. A number is a CK_ULONG; any other field is a pointer or null. */
  Memory struct(@Nullable Object... fields) {
    Memory block = zeros(Arrays.stream(fields).mapToLong(CryptokiMemory::width).sum());
    long offset = 0;
    for (Object field : fields) {
      if (field instanceof Number number) {
        block.setNativeLong(offset, new NativeLong(number.longValue()));
      } else {
        block.setPointer(offset, (Pointer) field);
      }
      offset += width(field);
    }
    return block;
  }

  private static long width(@Nullable Object field) {
    return field instanceof Number ? Native.LONG_SIZE : Native.POINTER_SIZE;
  }

  /** Lays out CK_ATTRIBUTEs. A value is a number, a boolean or at least one byte. */
  Memory template(Map<Long, Object> attributes) {
    List<Object> fields = new ArrayList<>();
    attributes.forEach((type, value) -> {
      Memory block = value(value);
      fields.addAll(List.of(type, block, block.size()));
    });
    return struct(fields.toArray());
  }

  private Memory value(Object value) {
    if (value instanceof Boolean flag) {
      return copy(new byte[] {(byte) (flag ? 1 : 0)});
    }
    return value instanceof byte[] bytes ? copy(bytes) : struct(value);
  }

  @Override
  public void close() {
    for (Memory block : blocks) {
      block.clear();
      block.close();
    }
  }
}
