package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.Work;
import io.countersign.protocol.thresholdrsa.Octets;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConfigurationDiffTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);

  /** A record's place in the sequence, which is no change to the ring. */
  private static final Set<String> POSITION =
      Set.of(".record.v", ".record.sequence", ".record.previous", ".record.issued");

  @Test
  void anUnchangedPersonIsNotDescribed() {
    String enrolment = new TestPeople(MADE).enrol("ada");

    long perPerson = (workWith(100, enrolment) - workWith(10, enrolment)) / 90;

    assertThat(perPerson).isLessThan(2048);
  }

  @Test
  void aKeySignsUnseenOnlyIfApproversNeedNotCompare() {
    var key = MADE.ring().key(TestRing.MAIN).orElseThrow().record();
    assertThat(Entries.signsUnseen(key, AccessPolicy.NONE)).isTrue();
    for (int compare = 1; compare <= 3; compare++) {
      var limits =
          new AccessPolicy.Limits(
              key.name(), List.of(), List.of(), Map.of("format", 1, "compare", compare));
      assertThat(Entries.signsUnseen(key, AccessPolicy.NONE.with(limits))).isEqualTo(compare == 3);
    }
  }

  private static long workWith(int people, String enrolment) {
    AccessPolicy policy = AccessPolicy.NONE;
    for (int i = 0; i < people; i++) {
      policy = policy.with(new AccessPolicy.Person("p" + i, "", "", enrolment));
    }
    Configuration before = new Configuration(MADE.ring().record(), policy);
    Configuration after =
        new Configuration(
            before.record(), policy.with(new AccessPolicy.Person("p0", "Chair", "", enrolment)));
    return Work.of(() -> assertThat(ConfigurationDiff.between(before, after).changes()).hasSize(1));
  }

  /** Changes each component of each entry in turn, so a new component is covered unasked. */
  @Test
  void everyComponentOfEveryEntryYieldsALine() throws ReflectiveOperationException {
    Configuration before = withOneOfEverything();
    Map<String, Object> variants = variants("", before);

    assertThat(variants).containsKeys(".policy.machines.rules.perHour", ".record.guards.askMillis");
    variants.forEach((path, after) ->
        assertThat(ConfigurationDiff.between(before, (Configuration) after).changes())
            .as(path)
            .anyMatch(change -> !change.action().equals("consequence"))
            .noneMatch(change -> change.text().equals(ConfigurationDiff.REWRITTEN)));
    assertThat(ConfigurationDiff.between(before, before).lines()).isEmpty();
  }

  @Test
  void theEntriesThatAreLeftOutHideNoDifference() throws ReflectiveOperationException {
    Configuration before = withOneOfEverything();
    RingRecord empty =
        new RingRecord(
            1, "other", 0, RingRecord.NO_PREVIOUS, 1, List.of(), List.of(), List.of(), List.of());
    // Nothing is left out in comparison with an empty configuration.
    Configuration nothing = new Configuration(empty, AccessPolicy.NONE);
    Set<List<String>> whole = fields(before, nothing);

    variants("", before)
        .forEach((path, variant) -> {
          Configuration after = (Configuration) variant;
          assertThat(differences(fields(before, after), fields(after, before)))
              .as(path)
              .isEqualTo(differences(whole, fields(after, nothing)));
        });
  }

  private static Set<List<String>> fields(Configuration of, Configuration other) {
    Set<List<String>> all = new HashSet<>();
    Entries.of(of, other)
        .forEach((kind, entries) ->
            entries.forEach((name, fields) -> {
              all.add(List.of(kind, name));
              fields.forEach((label, value) -> all.add(List.of(kind, name, label, value)));
            }));
    return all;
  }

  private static List<Set<List<String>>> differences(Set<List<String>> was, Set<List<String>> is) {
    Set<List<String>> removed = new HashSet<>(was);
    removed.removeAll(is);
    Set<List<String>> added = new HashSet<>(is);
    added.removeAll(was);
    return List.of(removed, added);
  }

  @Test
  void aRevocationSaysWhatItsDeviceThenNeeds() {
    Ring ring = MADE.ring();
    String agent = ring.agentsOf("device-1").get(0).name();

    List<String> lines = lines(ring, RingChange.of(ring).revoke(agent));

    assertThat(lines).hasSize(2).startsWith("revoke approver " + agent);
    assertThat(lines.get(1)).startsWith("device-1 then needs 2 of 2 for ").doesNotContain(agent);
  }

  @Test
  void aRenewalOfAllCardsIsOneLine() {
    Ring ring = MADE.ring();
    RingChange change = RingChange.of(ring);
    Instant until = Instant.now().plus(Duration.ofDays(1000));
    ring.record().cards().keySet().forEach(agent -> change.extend(agent, until));

    assertThat(lines(ring, change)).singleElement().asString().startsWith("change card expiry");
  }

  @Test
  void aNewPersonIsShownWithTheWordsOfTheirEnrolment() {
    Ring ring = MADE.ring();
    Configuration after =
        new TestPeople(MADE)
            .add(RingChange.of(ring), "zoe", List.of("device-1", "device-2"))
            .configuration(Instant.now());
    Enrolment enrolment = Enrolment.verified(after.policy().people().get(0).enrolment());

    assertThat(String.join("\n", ConfigurationDiff.between(ring.configuration(), after).lines()))
        .startsWith("add approver zoe")
        .contains(HashWords.of(enrolment), "for main, swa: at device-1, device-2", "2 of 4");
  }

  @Test
  void aResharingSaysWhatStaysAndWhichBackupsBecomeStale() {
    Ring ring = MADE.freshRing();
    new TestPeople(MADE).take(ring, backUp(ring, RingChange.of(ring), "device-1"));

    assertThat(String.join("\n", lines(ring, RingChange.of(ring).refresh("main"))))
        .startsWith("add resharing of key main")
        .contains(
            "approvals at device-2: 2 of agent-2-1, agent-2-2, agent-2-3",
            "with no further approval",
            "the public key and its signatures stay the same",
            "become stale, so make new ones afterwards: backup b-device-1 of device-1");
  }

  @Test
  void anOrderWarnsOfAnAdminKeyThatHalfOfTheDevicesCanUse() {
    Ring three = MADE.ring();
    Ring four = TestRing.of(2, 4, 2, 2).ring();

    assertThat(lines(three, RingChange.of(three).refresh("swa")))
        .noneMatch(line -> line.contains("WARNING"));
    assertThat(lines(four, RingChange.of(four).refresh("swa")))
        .anyMatch(line -> line.contains("WARNING") && line.contains("a threshold of 3"));
  }

  @Test
  void aCommitAndACancellationReadDifferently() {
    Ring ring = MADE.freshRing();
    new TestPeople(MADE).take(ring, RingChange.of(ring).refresh("main"));
    Configuration ordered = ring.configuration();
    assertThat(lines(ring, RingChange.of(ring).revoke("device-3")))
        .contains("the resharing of key main is cancelled, and its shares stay valid");

    new TestResharing(MADE).commit(ring, "main");
    assertThat(ConfigurationDiff.between(ordered, ring.configuration()).lines())
        .contains(
            "change epoch of key main: 1 (was none)",
            "key main has new shares, and the former ones are destroyed, family mult included")
        .noneMatch(line -> line.contains("cancelled"));
  }

  @Test
  void custodiansWhoCouldGatherAThresholdOfSharesAreNamed() {
    Ring ring = MADE.ring();
    RingChange change = backUp(ring, RingChange.of(ring), "device-1");
    assertThat(lines(ring, change)).noneMatch(line -> line.contains("WARNING"));

    assertThat(lines(ring, backUp(ring, change, "device-2")))
        .contains(
            "WARNING: custodians can then gather the 2 shares that each of key main and the admin key swa needs",
            "    with the copies, these are enough: ben, cat");
  }

  private static RingChange backUp(Ring ring, RingChange change, String device) {
    List<Custody.Custodian> custodians =
        Stream.of("ann", "ben", "cat")
            .map(name -> new Custody.Custodian(name, Octets.of(P256Keys.generate().spki()).hex()))
            .toList();
    return change.custody(custody ->
        custody.with(
            new Custody.Copy(
                "b-" + device,
                device,
                Custody.Copy.BACKUP,
                2,
                custodians,
                KeyEpochs.keyIds(ring, device))));
  }

  private static List<String> lines(Ring ring, RingChange change) {
    return ConfigurationDiff.between(ring.configuration(), change.configuration(Instant.now()))
        .lines();
  }

  private static Configuration withOneOfEverything() {
    RingRecord record = MADE.ring().record();
    List<String> one = List.of("one");
    List<String> two = List.of("one", "two");
    List<AccessPolicy.Model> models =
        List.of(new AccessPolicy.Model("model", "standard", "00", true));
    RingRecord.KeyEntry key = record.keys().get(0);
    return new Configuration(
        new RingRecord(
            1,
            record.ring(),
            0,
            record.previous(),
            1,
            record.parties(),
            record.agents(),
            List.of(new RingRecord.KeyEntry(key.record(), key.families(), one, false)),
            List.of(new GuardPolicy("device-1", two, 1, 2000, 9000, two, 1, 9000, 1000, false))),
        new AccessPolicy(
            List.of(new AccessPolicy.Person("zoe", "", "", new TestPeople(MADE).enrol("zoe"))),
            List.of(
                new AccessPolicy.Machine(
                    "ci", List.of(new MachineRule(one, one, one, one, 1)), "")),
            List.of(
                new AccessPolicy.Requester(
                    TestRing.REQUESTER,
                    "",
                    one,
                    new OidcIdentity(
                        "https://ci.example", Map.of("k", "c1"), Map.of("sub", "app")))),
            List.of(
                new AccessPolicy.Key(
                    key.metadata().name(), Map.of("device-1", 2), false, false, false, false)),
            List.of(new AccessPolicy.Manufacturer("acme", "00", models, models)),
            List.of(new AccessPolicy.LocalClass("staff", "device-1", 2, one)),
            List.of(new AccessPolicy.Limits("main", one, one, Map.of("max-lifetime", 60))),
            new Custody(
                List.of(
                    new Custody.Reshare(
                        "main", 0, 2, List.of(new Custody.Holder("device-1", 2, one)))),
                List.of("device-2"),
                List.of(new Custody.Storage("main", "arming", 60)),
                List.of(
                    new Custody.Copy(
                        "b1",
                        "device-1",
                        "backup",
                        2,
                        List.of(new Custody.Custodian("zoe", "00")),
                        one,
                        List.of(new Custody.Lock("main", 2, one)),
                        "enrolment")),
                List.of(new Custody.Restore("r1", "device-1", "b1")),
                List.of(new Custody.Origin("device-3", one))),
            new Delegations(
                List.of(new Delegations.Held("zoe", one)),
                List.of(new Delegations.Role("zoe", one)),
                List.of(new Delegations.Service("one", "host:1")),
                one,
                List.of(new Delegations.Served("zoe", "one"))),
            new Services(
                List.of(new Services.Domain("live", false, "root", "00", 1)),
                List.of(new Services.Node("one", "live")),
                List.of(new Services.Engine("hsm", "live", "pkcs11", "00", false)),
                List.of(new Services.Export("live", "archive", 1, "00", 60))),
            new Software(List.of(new Software.Build("00", "1.0", "00", 1)))));
  }

  /** Returns, by path, the copies of a value that differ from it in one place. */
  private static Map<String, Object> variants(String path, Object value)
      throws ReflectiveOperationException {
    Map<String, Object> found = new LinkedHashMap<>();
    if (value instanceof PublicRecordEntry) {
      // It is shown as one hash of all its components.
      found.put(path, MADE.ring().record().keys().get(1).families().get(0));
    } else if (path.equals(".record.keys.record")) {
      found.put(path, MADE.ring().record().keys().get(1).record());
    } else if (value instanceof String text) {
      found.put(path, text + "00");
    } else if (value instanceof Boolean flag) {
      found.put(path, !flag);
    } else if (value instanceof Integer number) {
      found.put(path, number + 1);
    } else if (value instanceof Long number) {
      found.put(path, number + 1);
    } else if (value instanceof Map<?, ?> map) {
      Map.Entry<?, ?> first = map.entrySet().iterator().next();
      found.put(
          path, Map.of(first.getKey(), first.getValue() instanceof String text ? text + "00" : 3));
    } else if (value instanceof List<?> list) {
      assertThat(list).as("add an example of " + path).isNotEmpty();
      variants(path, list.get(0))
          .forEach((at, first) -> {
            List<Object> copy = new ArrayList<>(list);
            copy.set(0, first);
            found.put(at, copy);
          });
      found.put(path + " shortened", list.subList(1, list.size()));
    } else {
      ofComponents(path, (Record) value, found);
    }
    return found;
  }

  private static void ofComponents(String path, Record value, Map<String, Object> found)
      throws ReflectiveOperationException {
    RecordComponent[] components = value.getClass().getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new);
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = components[i].getAccessor().invoke(value);
    }
    for (int i = 0; i < values.length; i++) {
      String at = path + "." + components[i].getName();
      if (POSITION.contains(at)) {
        continue;
      }
      for (Map.Entry<String, Object> variant : variants(at, values[i]).entrySet()) {
        Object[] changed = values.clone();
        changed[i] = variant.getValue();
        try {
          found.put(variant.getKey(), value.getClass().getConstructor(types).newInstance(changed));
        } catch (InvocationTargetException e) {
          throw new AssertionError("choose a valid example for " + variant.getKey(), e);
        }
      }
    }
  }
}
