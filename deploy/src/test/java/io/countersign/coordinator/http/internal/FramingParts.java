package io.countersign.coordinator.http.internal;

import akka.util.ByteString;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import java.nio.charset.StandardCharsets;

/** Fuzzes the filter that finds the ends of HTTP requests. */
public final class FramingParts {
  private static final String REQUESTS =
      "POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\n{}"
          + "POST /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;a=b\r\n{}\r\n0\r\nA: b\r\n\r\n"
          + "GET /c HTTP/1.0\r\n\r\n";

  private FramingParts() {}

  /**
   * Returns a part that allows no error, and requires the same result for one packet and for two.
   */
  public static Part requests() {
    return Part.of(
            Form.TEXT,
            input -> {
              ByteString all = ByteString.fromArray(input);
              ByteString passed = new RequestFraming(0).filter(all);
              RequestFraming split = new RequestFraming(0);
              int half = input.length / 2;
              Part.same(passed, split.filter(all.take(half)).concat(split.filter(all.drop(half))));
              Part.accepted(passed.equals(all));
            },
            REQUESTS.getBytes(StandardCharsets.US_ASCII))
        .refusing();
  }
}
