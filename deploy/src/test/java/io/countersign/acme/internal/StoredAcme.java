package io.countersign.acme.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/** Lets the compatibility tests read an ACME server's rows. */
public final class StoredAcme {
  private StoredAcme() {}

  /** An order with its account. */
  public record Placed(
      List<String> contact,
      List<String> names,
      String status,
      List<String> validators,
      Octets certificate) {}

  /** Returns the accounts of a name, as the server sees them that starts with another key. */
  public static List<String> ownersUnder(Path root, String key, String name, Clock clock)
      throws IOException {
    ServerFolder folder = ServerFolder.toServe(root, key, "https://acme.test");
    try (Storage storage = folder.open(Optional.empty(), "")) {
      return new Registry(storage, folder.archive(), clock)
          .find(name, serial -> serial).accounts().stream().map(AccountReport.Holder::id).toList();
    }
  }

  /** Returns what the registry in a server's directory finds for a text. */
  public static AccountReport report(Path server, String text, Clock clock) throws IOException {
    try (Storage storage = Storage.manyFiles(server.resolve("store"))) {
      return new Registry(storage, new ServerFolder(server, Optional.empty()).archive(), clock)
          .find(text, serial -> serial);
    }
  }

  /** Returns the URL with which a key's server last started. */
  public static String lastUrl(Path root, String key) throws IOException {
    return ServerFolder.toServe(root, key, "https://acme.test").last().orElseThrow().url();
  }

  /** Returns the serial numbers of the certificates whose keys are compromised. */
  public static List<String> compromised(Storage storage) {
    return new Rows<>(storage, "compromised-", CompromisedKeys.Entry.class)
        .list("")
        .map(CompromisedKeys.Entry::serial)
        .toList();
  }

  /** Returns the serial numbers of the certificates that have an OCSP address. */
  public static List<String> withOcsp(Storage storage) {
    return new Rows<>(storage, "ocsp-", Issuance.WithOcsp.class)
        .list("")
        .flatMap(row -> row.ends().keySet().stream())
        .toList();
  }

  /** Returns the orders of an account, which must also be found by its key. */
  public static List<Placed> orders(Storage storage, String accountId, Clock clock) {
    Accounts accounts = new Accounts(storage, Optional.empty(), Accounts.Rates.DEFAULT, clock);
    Account account = accounts.find(accounts.find(accountId).orElseThrow().key()).orElseThrow();
    Rows<Order> rows = Order.in(storage);
    return account.orders().keySet().stream()
        .map(id -> rows.find(id).orElseThrow())
        .map(order ->
            new Placed(
                account.contact(),
                order.fixed().names(),
                order.status(account, clock.instant()),
                order.authorizations().stream()
                    .flatMap(one -> one.statements().keySet().stream())
                    .sorted()
                    .toList(),
                order.certificate()))
        .toList();
  }
}
