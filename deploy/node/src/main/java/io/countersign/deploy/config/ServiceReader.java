package io.countersign.deploy.config;

import io.countersign.deploy.config.NodeConfig.ServicePart;
import io.countersign.deploy.config.internal.BindReader;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import java.util.List;
import java.util.Optional;

/** The reader of {@code service} in the {@code node.conf} of a crypto service. */
final class ServiceReader {
  private static final List<String> BLOCKS = List.of("logon", "keys", "audit", "policy");

  private ServiceReader() {}

  static ServicePart read(HoconFields fields, BindReader local, ProblemList problems) {
    ServicePart part =
        new ServicePart(
            fields.path("folder"),
            ConsoleReader.coordinators(fields, problems),
            fields.has("url")
                ? Optional.of(ConsoleReader.url("service.url", fields.text("url"), problems))
                : Optional.empty(),
            ConsoleReader.pemFiles(fields),
            CoordinatorReader.database("service", fields, problems),
            fields.has("guard")
                ? Optional.of(guard(fields.object("guard"), local))
                : Optional.empty(),
            new ServiceBlocks(fields.blocks(BLOCKS), fields.base()));
    fields.close();
    return part;
  }

  private static Endpoint guard(HoconFields fields, BindReader local) {
    Endpoint listen = local.of("guard", fields.endpoint("listen"));
    fields.close();
    return listen;
  }

  static void checkFiles(ServicePart part, ProblemList problems) {
    problems.writableFolder("service directory", part.folder());
    part.tls().ifPresent(files -> ConsoleReader.checkFiles("service", files, problems));
    part.database().ifPresent(one -> problems.secret("database password", one.passwordFile()));
  }
}
