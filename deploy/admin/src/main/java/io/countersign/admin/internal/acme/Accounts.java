package io.countersign.admin.internal.acme;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.protocol.evidence.internal.AcmeTerms;
import io.countersign.service.internal.storage.Storage;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates, finds and changes accounts (RFC 8555, section 7.3). Thread-safe. */
final class Accounts {
  /** The most orders of an account, and accounts without a binding from an address, in an hour. */
  static final int PER_HOUR = 100;

  private static final long HOUR = 3600;
  private static final int MAX_ADDRESSES = 1000;
  private static final int MAX_CONTACTS = 10;

  /**
   * Points from a key to its account. It is written first, and counts only if the account agrees.
   */
  record Owner(int v, String account) {}

  private final Rows<Account> accounts;
  private final Rows<Owner> owners;
  private final Optional<Bindings> bindings;
  private final Clock clock;
  private final Map<InetAddress, Integer> created = new HashMap<>();
  private long hour;

  /**
   * @param bindings empty if anybody may have an account
   */
  Accounts(Storage storage, Optional<Bindings> bindings, Clock clock) {
    this.accounts = new Rows<>(storage, "account-", Account.class);
    this.owners = new Rows<>(storage, "key-", Owner.class);
    this.bindings = bindings;
    this.clock = clock;
  }

  boolean needBinding() {
    return bindings.isPresent();
  }

  Optional<Account> find(String id) {
    return accounts.find(id);
  }

  Optional<Account> find(AccountKey key) {
    return owners
        .find(idOf(key))
        .map(Owner::account)
        .flatMap(accounts::find)
        .filter(account -> account.thumbprint().equals(key.thumbprint()));
  }

  synchronized Account create(AccountKey key, AcmeMessage message, InetAddress caller) {
    JsonNode payload = message.payload();
    List<String> contact = contacts(payload.path("contact"));
    String id = Bindings.random(16).hex();
    if (bindings.isEmpty()) {
      count(caller);
    } else if (payload.hasNonNull("externalAccountBinding")) {
      id =
          bindings
              .get()
              .verify(
                  new AcmeMessage(payload.get("externalAccountBinding")),
                  message.header("url"),
                  key,
                  clock.instant());
    } else {
      throw AcmeException.of(
          "externalAccountRequired",
          "get an external account binding from 'countersign serve acme --new-binding'");
    }
    Account account = new Account(Rows.VERSION, id, key.json(), contact, false, Map.of());
    if (accounts.find(id).isEmpty()) {
      claim(key, id);
      if (accounts.create(id, account)) {
        return account;
      }
    }
    throw AcmeException.unauthorized(
        "the external account binding was used for another account: get a new one");
  }

  private void count(InetAddress caller) {
    long now = clock.instant().getEpochSecond() / HOUR;
    if (now != hour) {
      hour = now;
      created.clear();
    }
    if (created.size() >= MAX_ADDRESSES || created.merge(caller, 1, Integer::sum) > PER_HOUR) {
      throw AcmeException.rateLimited(
          "too many new accounts in this hour: use the one that you have");
    }
  }

  /**
   * Changes the contacts, or deactivates the account. Other members are ignored, as the RFC asks.
   */
  Account update(Account account, JsonNode payload) {
    boolean deactivate = payload.path("status").asText().equals("deactivated");
    return accounts.change(
        account.id(),
        old ->
            new Account(
                old.v(),
                old.id(),
                old.jwk(),
                payload.hasNonNull("contact") ? contacts(payload.get("contact")) : old.contact(),
                old.deactivated() || deactivate,
                old.orders()));
  }

  synchronized Account changeKey(Account account, AccountKey next) {
    if (!find(account.id()).orElseThrow().jwk().equals(account.jwk())) {
      throw AcmeException.unauthorized("the account's key has just been changed");
    }
    claim(next, account.id());
    Account changed =
        accounts.change(
            account.id(),
            old ->
                new Account(
                    old.v(),
                    old.id(),
                    next.json(),
                    old.contact(),
                    old.deactivated(),
                    old.orders()));
    owners.deleteIf(idOf(account.key()), owner -> true);
    return changed;
  }

  /** Counts an order against its account's limit. */
  void add(Account account, AcmeOrder order) {
    accounts.change(
        account.id(),
        old -> {
          Map<String, Long> orders = new HashMap<>(old.orders());
          orders
              .values()
              .removeIf(time -> time < order.created() - AcmeTerms.ORDER_LIFE.toSeconds());
          if (orders.values().stream().filter(time -> time > order.created() - HOUR).count()
              >= PER_HOUR) {
            throw AcmeException.rateLimited(
                "an account may make "
                    + PER_HOUR
                    + " orders in an hour: wait, or use several accounts");
          }
          orders.put(order.id(), order.created());
          return new Account(
              old.v(), old.id(), old.jwk(), old.contact(), old.deactivated(), orders);
        });
  }

  private void claim(AccountKey key, String account) {
    if (find(key).isPresent()) {
      throw new AcmeException(409, "malformed", "this key has an account already");
    }
    Owner owner = new Owner(Rows.VERSION, account);
    if (!owners.create(idOf(key), owner)) {
      owners.change(idOf(key), stale -> owner);
    }
  }

  private static String idOf(AccountKey key) {
    return HexFormat.of().formatHex(Base64.getUrlDecoder().decode(key.thumbprint()));
  }

  private static List<String> contacts(JsonNode given) {
    if (!(given.isArray() || given.isMissingNode() || given.isNull())
        || given.size() > MAX_CONTACTS) {
      throw AcmeException.malformed("contact is a list of at most " + MAX_CONTACTS + " URLs");
    }
    List<String> all = new ArrayList<>();
    for (JsonNode one : given) {
      if (!one.asText().matches("mailto:[!-~&&[^@?,]]{1,64}@[\\w.-]{1,253}")) {
        throw AcmeException.of(
            one.asText().startsWith("mailto:") ? "invalidContact" : "unsupportedContact",
            "a contact is mailto: and one plain address");
      }
      all.add(one.asText());
    }
    return all;
  }
}
