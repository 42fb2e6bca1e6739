package io.countersign.acme.internal;

import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.protocol.evidence.Name;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What operators read and change in a server's rows. The server follows at its next request. */
record Registry(Storage storage, TraceArchive archive, Clock clock) {
  Bindings.Binding bind(Bindings bindings, Allowance allowance, int uses, Duration validity) {
    if (validity.compareTo(Duration.ofMinutes(1)) < 0
        || validity.compareTo(Duration.ofDays(3650)) > 0) {
      throw new IllegalArgumentException("a binding lasts from 1m to 3650d");
    }
    Bindings.Binding binding = bindings.create(clock.instant().plus(validity));
    Registration.in(storage)
        .create(
            binding.kid(),
            new Registration(Rows.VERSION, binding.kid(), allowance, uses, false, List.of()));
    return binding;
  }

  void set(String id, UnaryOperator<Allowance> change, OptionalInt uses) {
    if (isBinding(id)) {
      Registration.in(storage)
          .change(id, old -> old.with(change.apply(old.allowance()), uses.orElse(old.uses())));
    } else if (uses.isPresent()) {
      throw new IllegalArgumentException(id + " is an account, and only a binding has uses");
    } else {
      AccountTerms.in(storage)
          .change(
              id,
              AccountTerms.NONE,
              old -> new AccountTerms(old.v(), old.binding(), change.apply(old.allowance())));
    }
  }

  /** Returns false for an account, and throws for anything else. */
  boolean isBinding(String id) {
    if (Registration.in(storage).find(id).isPresent()) {
      return true;
    }
    if (Account.in(storage).find(id).isEmpty()) {
      throw new IllegalArgumentException(
          "the server has no account or binding '%s': see 'countersign ca acme list'"
              .formatted(Name.printable(id)));
    }
    return false;
  }

  /** Returns the accounts that it has deactivated, now or before. */
  List<String> deactivate(String id, boolean withAccounts) {
    List<String> accounts = List.of(id);
    if (isBinding(id)) {
      Registration ended = Registration.in(storage).change(id, Registration::ended);
      accounts = withAccounts ? ended.accounts() : List.of();
    }
    // The server counts a use before it stores the account, which then finds its id taken.
    accounts.forEach(
        one -> Account.in(storage).change(one, Account.placeholder(one), Account::ended));
    return accounts;
  }

  /** Returns the orders whose certificates have not expired. */
  Stream<Order> current() {
    long now = clock.instant().getEpochSecond();
    return Order.all(storage)
        .filter(order -> order.certificate().length() > 0 && order.fixed().notAfter() >= now);
  }

  /**
   * Returns those, and the orders for which the ring was asked: it may have signed, or still may.
   */
  Stream<Order> revocable() {
    long now = clock.instant().getEpochSecond();
    return Order.all(storage)
        .filter(order -> order.fixed().notAfter() >= now)
        .filter(order ->
            order.certificate().length() > 0
                || Issuance.Draft.in(storage).find(order.id()).isPresent());
  }

  /** Returns the traces of these accounts, and of the accounts that these bindings have made. */
  Collection<Trace> tracesOf(List<String> ids) throws IOException {
    Set<String> owners = new HashSet<>();
    for (String id : ids) {
      owners.addAll(
          isBinding(id) ? Registration.in(storage).find(id).orElseThrow().accounts() : List.of(id));
    }
    Map<String, Trace> found = new TreeMap<>();
    // An order is archived before it is deleted, so this sequence misses none.
    Order.all(storage)
        .filter(order -> order.wasFinalized() && owners.contains(order.account()))
        .forEach(order -> found.put(order.id(), Trace.of(order)));
    archive
        .find(one -> owners.contains(one.account()))
        .forEach(one -> found.putIfAbsent(one.serial(), one));
    return found.values();
  }

  boolean has(String id) {
    return Registration.in(storage).find(id).isPresent()
        || Account.in(storage).find(id).isPresent();
  }

  /** Takes a serial number as OpenSSL prints it, too. */
  private Optional<Trace> traceOf(String text) throws IOException {
    String serial = text.replace(":", "");
    if (!serial.matches("[4-7][0-9a-f]{39}")) {
      return Optional.empty();
    }
    Optional<Trace> stored =
        Order.in(storage).find(serial).filter(Order::wasFinalized).map(Trace::of);
    return stored.isPresent()
        ? stored
        : archive.find(one -> one.serial().equals(serial)).stream().findFirst();
  }

  /**
   * @param text empty for all bindings and accounts, and no certificates. Otherwise an id, a part
   *     of a label or contact, or a certificate's name. A serial number also finds an expired
   *     certificate
   * @param keyName gives a key's name for its serial
   */
  AccountReport find(String text, UnaryOperator<String> keyName) throws IOException {
    String wanted = text.strip().toLowerCase(Locale.ROOT);
    Map<String, Registration> registrations = new TreeMap<>();
    Registration.in(storage).list("").forEach(one -> registrations.put(one.id(), one));
    List<AccountReport.Holder> holders =
        Account.in(storage).list("").map(account -> holder(account, registrations)).toList();
    Set<String> named =
        holders.stream()
            .filter(one ->
                wanted.equals(one.id())
                    || wanted.equals(one.binding())
                    || has(one.label(), wanted)
                    || one.contact().stream().anyMatch(contact -> has(contact, wanted)))
            .map(AccountReport.Holder::id)
            .collect(Collectors.toSet());
    Map<String, Integer> counts = new HashMap<>();
    List<Trace> traces = new ArrayList<>(traceOf(wanted).stream().toList());
    current()
        .forEach(order -> {
          counts.merge(order.account(), 1, Integer::sum);
          if (!wanted.isEmpty()
              && (named.contains(order.account()) || isFor(order.fixed(), wanted))) {
            traces.add(Trace.of(order));
          }
        });
    List<AccountReport.Issued> certificates =
        traces.stream()
            .distinct()
            .sorted(Comparator.comparingLong(Trace::notAfter))
            .map(one ->
                new AccountReport.Issued(
                    one.serial(),
                    one.account(),
                    keyName.apply(one.key()),
                    Instant.ofEpochSecond(one.notAfter()).toString(),
                    one.names()))
            .toList();
    Set<String> owners =
        certificates.stream().map(AccountReport.Issued::account).collect(Collectors.toSet());
    List<AccountReport.Holder> accounts =
        holders.stream()
            .filter(one -> named.contains(one.id()) || owners.contains(one.id()))
            .map(one ->
                new AccountReport.Holder(
                    one.id(),
                    one.status(),
                    one.label(),
                    one.binding(),
                    one.contact(),
                    counts.getOrDefault(one.id(), 0),
                    one.limits()))
            .toList();
    Set<String> used =
        accounts.stream().map(AccountReport.Holder::binding).collect(Collectors.toSet());
    return new AccountReport(
        registrations.values().stream()
            .filter(one ->
                used.contains(one.id())
                    || wanted.equals(one.id())
                    || has(one.allowance().label(), wanted))
            .map(one ->
                new AccountReport.Binding(
                    one.id(),
                    one.status(clock.instant()),
                    Bindings.expiry(one.id()).toString(),
                    one.uses(),
                    one.accounts().size(),
                    one.allowance()))
            .toList(),
        accounts,
        certificates);
  }

  private AccountReport.Holder holder(Account account, Map<String, Registration> registrations) {
    AccountTerms terms = AccountTerms.in(storage).find(account.id()).orElse(AccountTerms.NONE);
    String label = terms.allowance().label();
    Registration binding = registrations.get(terms.binding());
    return new AccountReport.Holder(
        account.id(),
        account.deactivated() ? Order.DEACTIVATED : Order.VALID,
        label.isEmpty() && binding != null ? binding.allowance().label() : label,
        terms.binding(),
        account.contact(),
        0,
        terms.allowance());
  }

  private static boolean has(String text, String part) {
    return text.toLowerCase(Locale.ROOT).contains(part);
  }

  private static boolean isFor(AcmeOrder order, String wanted) {
    return order.names().contains(wanted)
        || order.names().contains(wanted.replaceFirst("^[^.]+\\.", "*."));
  }
}
