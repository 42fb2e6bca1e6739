package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.devicelog.DeviceLogs;
import io.countersign.admin.internal.devicelog.LoggedRequest;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Grants;
import io.countersign.deploy.client.ApiClient;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the logs of real devices through a coordinator's API. */
@Tag("slow")
class DeviceLogsOverApiTest {
  @Test
  void aRequesterReadsOnlyItsOwnSignatures(@TempDir Path folder) throws Exception {
    try (ServedRing ring = new ServedRing(folder, api -> api)) {
      var spec =
          new Grants.Spec(
              TestRing.MAIN, List.of("document"), 1, Optional.empty(), Duration.ofHours(1), "");
      String grant = Grants.ask(ring.access, spec, ServedRing.TIMEOUT, seen -> {}).id();
      ToBeSigned item =
          ToBeSigned.of(
              "evil.rpm",
              "document",
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
              new byte[] {'x'});
      assertThat(
              ring.access
                  .refreshAndSign(
                      TestRing.MAIN,
                      () -> item,
                      SigningOptions.DEFAULT.withGrant(Grants.ANY),
                      ServedRing.TIMEOUT,
                      seen -> {})
                  .signature())
          .isPresent();
      ApiClient api = new ApiClient(ring.access.coordinators());
      Function<String, DeviceLogs> as =
          requester ->
              new DeviceLogs(
                  ring.made.ring(),
                  List::of,
                  api::deviceLog,
                  api::history,
                  List.of(TestRing.MAIN),
                  requester,
                  Clock.systemUTC());

      DeviceLogs.Found own = as.apply(TestRing.REQUESTER).find("", List.of(LogExcerpt.tag("x")));

      assertThat(own.requests()).as("%s", own).hasSize(1);
      LoggedRequest found = own.requests().get(0);
      assertThat(found.devices()).hasSize(2);
      assertThat(found.approvers()).isNotEmpty();
      assertThat(found.lines())
          .contains("  under     grant " + grant + "; nobody saw this document");
      for (String other : List.of("", TestRing.VISITOR)) {
        DeviceLogs.Found denied = as.apply(other).find("", List.of(LogExcerpt.tag("x")));
        assertThat(denied.requests()).isEmpty();
        assertThat(denied.reasons().toString()).contains("withheld a key");
      }
    }
  }
}
