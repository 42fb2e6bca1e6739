package io.countersign.deploy;

import static io.countersign.deploy.DeviceCode.LIST;
import static io.countersign.deploy.DeviceCode.listed;
import static io.countersign.deploy.SourceGraph.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.SourceGraph.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Holds the code that a device refers to within {@value DeviceCode#LIST}. */
class DeviceBoundaryIT {
  private static final DeviceCode DEVICE = new DeviceCode();

  @Test
  void aDeviceRefersToExactlyTheListedPackages() {
    Map<String, String> reached = new TreeMap<>();
    DEVICE.sources().forEach(one -> reached.putIfAbsent(one.packageName(), DEVICE.chainTo(one)));

    assertListed("package", reached);
  }

  @Test
  void aDeviceRefersToExactlyTheListedLibraries() {
    List<String> libraries = listed("library");
    Map<String, String> reached = new TreeMap<>();
    for (Source source : DEVICE.sources()) {
      for (String type : source.refers()) {
        if (!type.startsWith(OURS) && !type.startsWith("java.") && !type.startsWith("javax.")) {
          String library =
              libraries.stream()
                  .filter(one -> type.equals(one) || type.startsWith(one + "."))
                  .findFirst()
                  .orElse(type);
          reached.putIfAbsent(library, DEVICE.chainTo(source));
        }
      }
    }

    assertListed("library", reached);
  }

  @Test
  void aDeviceStaysUnderItsCeilingOfLines() {
    assertThat(SourceGraph.lines(DEVICE.sources()))
        .as("lines that a device refers to; the ceiling is in " + LIST)
        .isLessThanOrEqualTo(Integer.parseInt(listed("ceiling").get(0)));
  }

  @Test
  void aDeviceRefersToNoOtherRoleAndNoCommand() {
    List<String> modules = List.of("protocol", "signing-device", "deploy/client", "deploy/node");
    List<String> ofAllRoles = List.of("NodeMain", "NodeConfig", "ClientConfig");

    assertThat(
            DEVICE.sources().stream()
                .filter(
                    one -> !modules.contains(one.module()) || ofAllRoles.contains(one.simpleName()))
                .map(DEVICE::chainTo))
        .isEmpty();
  }

  @Test
  void theCountIncludesWhatOnlySettingsAndServiceFilesName() {
    assertThat(DEVICE.sources())
        .extracting(Source::simpleName)
        .contains("SealedEnvelopeSerializer", "CoordinatorDowning", "Logging", "ShareSigner");
  }

  /** Compares a list with what was reached, which maps each name to a chain of references. */
  private static void assertListed(String word, Map<String, String> reached) {
    List<String> listed = listed(word);
    List<String> faults = new ArrayList<>();
    reached.forEach((name, chain) -> {
      if (!listed.contains(name)) {
        faults.add("\nnot listed: %s %s, by %s".formatted(word, name, chain));
      }
    });
    listed.stream()
        .filter(name -> !reached.containsKey(name))
        .forEach(name -> faults.add("\nno longer reached: %s %s".formatted(word, name)));
    assertThat(faults).as("cut the reference, or change " + LIST).isEmpty();
  }
}
