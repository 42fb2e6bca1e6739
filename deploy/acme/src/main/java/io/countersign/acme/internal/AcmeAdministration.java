package io.countersign.acme.internal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * An operator's access to the accounts and bindings of this machine's ACME server, which may be
 * running.
 */
public final class AcmeAdministration {
  private static final Duration SIGNING = Duration.ofMinutes(2);

  /**
   * The result of a deactivation.
   *
   * @param revoked the serial numbers that the CRL has now
   * @param left those of former issuing keys that can no longer revoke here
   */
  public record Ended(List<String> accounts, List<String> revoked, List<String> left) {}

  @FunctionalInterface
  private interface Work<T> {
    T run(RingAccess access, ServerFolder folder, Registry registry)
        throws IOException, InterruptedException;
  }

  private final RingFolder ring;
  private final Optional<String> key;
  private final Optional<NodeConfig.DatabasePart> database;

  /**
   * @param key the server's present or first key; empty for the only server
   * @param database for a server that has not noted its own
   */
  public AcmeAdministration(
      RingFolder ring, Optional<String> key, Optional<NodeConfig.DatabasePart> database) {
    this.ring = ring;
    this.key = key;
    this.database = database;
  }

  /** Returns what lets clients create accounts. The server need not have run yet. */
  public Bindings.Binding bind(Allowance allowance, int uses, Duration validity)
      throws IOException, InterruptedException {
    return with(
        /* creating= */ true,
        (access, folder, registry) ->
            registry.bind(Bindings.in(folder.path()), allowance, uses, validity));
  }

  public AccountReport find(String text) throws IOException, InterruptedException {
    return with(
        /* creating= */ false,
        (access, folder, registry) ->
            registry.find(text, serial -> keyName(access.ring(), serial)));
  }

  /**
   * Returns the serial numbers that an issuing key may have given to accounts, or to the accounts
   * of bindings, expired or not. The key need not be the server's present one.
   */
  public Set<BigInteger> serialsOf(List<String> ids, String issuer, Listener listener)
      throws IOException, InterruptedException {
    try (RingAccess access = RingAccess.open(ring.clientConfig())) {
      access.refresh();
      Set<BigInteger> serials = new HashSet<>();
      Set<String> others = new TreeSet<>();
      for (Trace trace : tracesOf(ids, access)) {
        String name = keyName(access.ring(), trace.key());
        if (name.equals(issuer)) {
          serials.add(new BigInteger(trace.serial(), 16));
        } else if (trace.delivered() && trace.notAfter() >= Instant.now().getEpochSecond()) {
          others.add(name);
        }
      }
      others.forEach(name ->
          listener.progress(
              "warning: the account also has unexpired certificates of key %s: repeat this with --key %s"
                  .formatted(name, name)));
      return serials;
    }
  }

  private List<Trace> tracesOf(List<String> ids, RingAccess access)
      throws IOException, InterruptedException {
    List<String> unknown = new ArrayList<>(ids);
    List<Trace> traces = new ArrayList<>();
    for (ServerFolder server : ServerFolder.all(ServerFolder.root(ring))) {
      traces.addAll(
          in(
              server,
              access,
              (same, folder, registry) -> {
                List<String> own = unknown.stream().filter(registry::has).toList();
                unknown.removeAll(own);
                return own.isEmpty() ? List.<Trace>of() : registry.tracesOf(own);
              }));
      if (unknown.isEmpty()) {
        return traces;
      }
    }
    throw new AdminException(
        Reason.LOCAL,
        "no ACME server of this requester has the account or binding '%s': run this on the server's machine, as its user, and see 'countersign ca acme list'"
            .formatted(Name.printable(String.join(", ", unknown))));
  }

  /** Changes an account or a binding, and returns it. */
  public AccountReport set(String id, UnaryOperator<Allowance> change, OptionalInt uses)
      throws IOException, InterruptedException {
    return with(
        /* creating= */ false,
        (access, folder, registry) -> {
          registry.set(id, change, uses);
          AccountReport found = registry.find(id, serial -> serial);
          return new AccountReport(found.bindings(), found.accounts(), List.of());
        });
  }

  /**
   * Deactivates an account or a binding for good, which needs no ring. It may be repeated.
   *
   * @param revocation the reason, if the accounts' certificates are to be revoked
   */
  public Ended deactivate(
      String id, boolean withAccounts, Optional<RevocationReason> revocation, Listener listener)
      throws IOException, InterruptedException {
    return with(
        /* creating= */ false,
        (access, folder, registry) -> {
          boolean binding = registry.isBinding(id);
          if (binding && revocation.isPresent() && !withAccounts) {
            throw new IllegalArgumentException(
                "a binding has no certificates of its own: add --with-accounts");
          }
          List<String> accounts = registry.deactivate(id, withAccounts);
          if (binding) {
            listener.progress("binding " + id + " is deactivated");
          }
          accounts.forEach(one -> listener.progress("account " + one + " is deactivated"));
          return revocation.isEmpty()
              ? new Ended(accounts, List.of(), List.of())
              : revoke(access, registry, accounts, revocation.get());
        });
  }

  private Ended revoke(
      RingAccess access, Registry registry, List<String> accounts, RevocationReason reason)
      throws IOException, InterruptedException {
    access.refresh();
    Set<String> owners = Set.copyOf(accounts);
    Map<String, List<Order>> byKey =
        registry
            .revocable()
            .filter(order -> owners.contains(order.account()))
            .collect(Collectors.groupingBy(order -> keyName(access.ring(), order.fixed().key())));
    List<String> revoked = new ArrayList<>();
    List<String> left = new ArrayList<>();
    for (Map.Entry<String, List<Order>> group : byKey.entrySet()) {
      String name = group.getKey();
      boolean usable =
          AcmeTerms.of(access.ring(), name).isPresent()
              && RequesterRights.hasKey(access.ring().policy(), access.requester(), name);
      if (usable) {
        try (CertificateAuthority ca = CertificateAuthority.open(ring.clientConfig(), name)) {
          new RingIssuing(access, ca, name)
              .revokeAll(
                  group.getValue().stream().map(order -> order.fixed().serial()).toList(),
                  reason,
                  SIGNING);
        } catch (AcmeException e) {
          throw new AdminException(
              Reason.REMOTE, e.detail() + ": see 'countersign status', then repeat this command");
        }
      }
      group.getValue().forEach(order -> (usable ? revoked : left).add(order.id()));
    }
    return new Ended(accounts, revoked, left);
  }

  private static String keyName(Ring ring, String serial) {
    return ring.keys().stream()
        .filter(one -> one.serial().equals(serial))
        .map(Ring.KeySet::name)
        .findFirst()
        .orElse(serial);
  }

  private <T> T with(boolean creating, Work<T> work) throws IOException, InterruptedException {
    try (RingAccess access = RingAccess.open(ring.clientConfig())) {
      ServerFolder folder = folder(creating);
      if (creating) {
        var _ = AcmeServer.terms(access, folder.key());
      }
      return in(folder, access, work);
    }
  }

  private <T> T in(ServerFolder folder, RingAccess access, Work<T> work)
      throws IOException, InterruptedException {
    try (Storage storage =
        folder.visit(
            () -> database.or(() -> ServerFolder.coordinatorsDatabase(ring)),
            folder.domain(access.ring()))) {
      return work.run(access, folder, new Registry(storage, folder.archive(), Clock.systemUTC()));
    } catch (StorageException e) {
      throw new AdminException(Reason.LOCAL, Causes.of(e));
    }
  }

  private ServerFolder folder(boolean creating) throws IOException {
    Path root = ServerFolder.root(ring);
    List<ServerFolder> all = ServerFolder.all(root);
    if (key.isEmpty() && all.size() == 1) {
      return all.get(0);
    }
    String name = key.orElse(TrialCa.KEY);
    Optional<ServerFolder> found = ServerFolder.ofKey(root, name);
    if (found.isEmpty() && !creating) {
      throw new AdminException(
          Reason.LOCAL,
          all.isEmpty()
              ? "no ACME server has run with this requester: run this on the server's machine, as its user"
              : "name the server with --key: "
                  + all.stream().map(ServerFolder::key).collect(Collectors.joining(", ")));
    }
    return found.orElseGet(() -> ServerFolder.unused(root, name));
  }
}
