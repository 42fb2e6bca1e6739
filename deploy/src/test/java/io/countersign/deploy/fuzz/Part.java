package io.countersign.deploy.fuzz;

import io.countersign.coordinator.journal.internal.JacksonEventSerializer;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A fuzz target that is one call of a parser, which accepts its input by returning. Parsers that
 * are not public have their parts in a class {@code ...Parts} of their own package.
 *
 * @param errors the documented errors, by which the parser refuses input
 */
public record Part(
    Form form, List<byte[]> samples, int most, Parser<byte[]> parser, List<Class<?>> errors)
    implements Entry {
  /** A call of the product's code. */
  @FunctionalInterface
  public interface Parser<T> {
    void parse(T input) throws Exception;
  }

  /** Thrown by {@link #accepted} for parsers that refuse by a return value. */
  private static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refused() {
      super(null, null, false, false);
    }
  }

  /** Returns a part whose only documented error is {@link EvidenceException}. */
  public static Part of(Form form, Parser<byte[]> parser, byte[]... samples) {
    return new Part(form, List.of(samples), 1 << 20, parser, List.of(EvidenceException.class));
  }

  /** Returns a part for JSON, with samples given as the values to write. */
  public static Part json(Parser<byte[]> parser, Object... samples) {
    return of(Form.JSON, parser, Stream.of(samples).map(Json::write).toArray(byte[][]::new));
  }

  /** Returns a part for a type that {@link Json} reads, and must read again once written. */
  public static <T> Part stored(Class<T> type, Parser<T> parser, Object... samples) {
    return json(
        input -> {
          T value = Json.read("fuzz", input, type);
          same(value, Json.read("fuzz", Json.write(value), type));
          parser.parse(value);
        },
        samples);
  }

  /**
   * Returns a part for a compact JWS or JWE. An input is either the whole text, or, if it starts
   * like JSON, the header before its encoding.
   */
  public static Part withHeader(String good, Parser<String> parser) {
    int dot = good.indexOf('.');
    return of(
        Form.JSON,
        input ->
            parser.parse(
                input.length > 0 && input[0] == '{'
                    ? Base64.getUrlEncoder().withoutPadding().encodeToString(input)
                        + good.substring(dot)
                    : new String(input, StandardCharsets.UTF_8)),
        Base64.getUrlDecoder().decode(good.substring(0, dot)),
        Scene.utf8(good));
  }

  /** Returns a part for an argument or a header, which has at most 128 KiB. */
  public static Part text(Parser<String> parser, String... samples) {
    return of(
            Form.TEXT,
            input -> parser.parse(new String(input, StandardCharsets.UTF_8)),
            Stream.of(samples).map(Scene::utf8).toArray(byte[][]::new))
        .upTo(128 * 1024);
  }

  /**
   * Returns a part for a parser that reads only files. Any may refuse text that it cannot decode.
   */
  public static Part file(Form form, Parser<Path> parser, byte[]... samples) {
    return of(
        form,
        input -> {
          try {
            parser.parse(ScratchFile.holding(input));
          } catch (IOException e) {
            accepted(!String.valueOf(e.getMessage()).endsWith("save it as UTF-8"));
            throw e;
          }
        },
        samples);
  }

  /** Returns a part for a journal's events, each after a type byte that selects its manifest. */
  public static Part events(JacksonEventSerializer serializer, List<?> all) {
    List<String> manifests = all.stream().map(serializer::manifest).toList();
    return of(
            Form.MESSAGE,
            input -> serializer.fromBinary(rest(input), selected(manifests, input)),
            numbered(all, serializer::toBinary))
        .refusing(IllegalArgumentException.class);
  }

  /** Returns this part with other documented errors. */
  public Part refusing(Class<?>... documented) {
    return new Part(form, samples, most, parser, List.of(documented));
  }

  /** Returns this part for input that the product limits before it gets to the parser. */
  public Part upTo(int bytes) {
    return new Part(form, samples, bytes, parser, errors);
  }

  /** Counts the input as refused unless the parser's result says that it was accepted. */
  public static void accepted(boolean result) {
    if (!result) {
      throw new Refused();
    }
  }

  /** Runs a check that the samples need not pass, and that may throw only this error. */
  public static void refusedBy(Class<? extends RuntimeException> error, Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      if (!error.isInstance(e)) {
        throw e;
      }
    }
  }

  /** Reports a fault unless a value that was written and read again is unchanged. */
  public static void same(Object before, Object after) {
    if (!before.equals(after)) {
      throw new AssertionError("the round trip changed " + before + " to " + after);
    }
  }

  /** Puts a type byte before the content. */
  public static byte[] typed(int type, byte[] content) {
    byte[] input = new byte[content.length + 1];
    input[0] = (byte) type;
    System.arraycopy(content, 0, input, 1, content.length);
    return input;
  }

  /** Returns a sample for each choice, after the type byte that selects it. */
  public static <T> byte[][] numbered(List<T> choices, Function<T, byte[]> sample) {
    return IntStream.range(0, choices.size())
        .mapToObj(i -> typed(i, sample.apply(choices.get(i))))
        .toArray(byte[][]::new);
  }

  /** Returns the choice that the input's type byte selects. */
  public static <T> T selected(List<T> choices, byte[] input) {
    return choices.get(input.length == 0 ? 0 : (input[0] & 0xff) % choices.size());
  }

  /** Returns the content after the type byte. */
  public static byte[] rest(byte[] input) {
    return Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
  }

  @Override
  public boolean take(byte[] input) throws IOException {
    try {
      parser.parse(input);
      return true;
    } catch (Exception e) {
      if (e instanceof Refused || errors.stream().anyMatch(error -> error.isInstance(e))) {
        return false;
      }
      if (e instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw e instanceof IOException io ? io : new IOException(e);
    }
  }
}
