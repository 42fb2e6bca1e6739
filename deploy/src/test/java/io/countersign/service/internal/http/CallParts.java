package io.countersign.service.internal.http;

import io.countersign.deploy.fuzz.Part;
import io.countersign.service.internal.ServiceException;
import java.util.Map;

/** The fuzz target for the body of a call to the service. */
public final class CallParts {
  private CallParts() {}

  public static Part json() {
    return Part.json(
            DoRequest::ofJson,
            Map.of(
                "op",
                "verify",
                "from",
                "a",
                "to",
                "b",
                "type",
                "doc",
                "data",
                "AAAA",
                "signature",
                "AAAA",
                "size",
                1,
                "wait",
                2))
        .refusing(ServiceException.class);
  }
}
