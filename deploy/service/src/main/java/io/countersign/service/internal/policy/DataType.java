package io.countersign.service.internal.policy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.countersign.service.internal.ServiceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/** The size and form of clear data. For {@code random}, the sizes bound the bytes asked for. */
public record DataType(String name, Form form, long minSize, long maxSize) {
  /** The largest size of a type whose form is checked, which needs the whole data in memory. */
  public static final int MAX_CHECKED_SIZE = 1024 * 1024;

  private static final JsonFactory JSON_FACTORY = new JsonFactory();

  /** The syntax of data. Only {@link #BYTES} can be streamed. */
  public enum Form {
    BYTES,
    TEXT,
    JSON,
    DIGITS;

    @Override
    public String toString() {
      return Words.of(this);
    }
  }

  /**
   * Checks whole clear data.
   *
   * @throws ServiceException if its size or form is wrong
   */
  public void check(byte[] data) {
    checkSize(data.length);
    boolean fits =
        switch (form) {
          case BYTES -> true;
          case TEXT -> isText(data);
          case JSON -> isText(data) && isJson(data);
          case DIGITS -> IntStream.range(0, data.length).allMatch(i -> isDigit(data[i]));
        };
    if (!fits) {
      throw wrongType("must have the form '" + form + "'");
    }
  }

  /**
   * Checks the total size of clear data.
   *
   * @throws ServiceException if it is out of bounds
   */
  public void checkSize(long size) {
    if (size > maxSize) {
      throw ServiceException.tooLarge(
          "data of type " + name + " has at most " + maxSize + " bytes: check the type");
    }
    if (size < minSize) {
      throw wrongType("has at least " + minSize + " bytes");
    }
  }

  private ServiceException wrongType(String demand) {
    return new ServiceException(
        422, "wrong-type", "data of type " + name + " " + demand + ": check the data and the type");
  }

  private static boolean isDigit(byte one) {
    return one >= '0' && one <= '9';
  }

  private static boolean isText(byte[] data) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(data))
          .chars()
          .noneMatch(one -> one == 0);
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  private static boolean isJson(byte[] data) {
    try (JsonParser parser = JSON_FACTORY.createParser(data)) {
      return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
    } catch (IOException e) {
      return false;
    }
  }
}
