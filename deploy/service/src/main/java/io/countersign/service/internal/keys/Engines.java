package io.countersign.service.internal.keys;

import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each use to the next enrolled engine in turn, and passes over engines that have failed. */
final class Engines {
  /** A failed engine is tried again after this time. */
  static final Duration REST = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Engines.class);

  /** A caller's need for one version of a label. */
  record Demand(Label label, History.Version version, String caller) {}

  private record Failure(String problem, Instant at) {}

  private static final class Member {
    final Engine engine;
    final AtomicLong uses = new AtomicLong();
    volatile @Nullable Failure failure;

    Member(Engine engine) {
      this.engine = engine;
    }
  }

  private final List<Member> members;
  private final List<Member> forBaseKeys = List.of(new Member(SoftwareEngine.builtIn()));
  private final Predicate<Engine> enrolled;
  private final KeyCache cache;
  private final Function<History.Version, Material> unwrap;
  private final Clock clock;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean closed;

  Engines(
      List<Engine> engines,
      Predicate<Engine> enrolled,
      KeyCache cache,
      Function<History.Version, Material> unwrap,
      Clock clock) {
    this.members = engines.stream().map(Member::new).toList();
    this.enrolled = enrolled;
    this.cache = cache;
    this.unwrap = unwrap;
    this.clock = clock;
  }

  <T> T use(Demand demand, KeyHandle.Use<T> use) throws GeneralSecurityException {
    List<Member> ready = ready(demand);
    int first = demand.label().isBase() ? 0 : turn.getAndIncrement() & Integer.MAX_VALUE;
    for (int i = 0; i < ready.size(); i++) {
      Member member = ready.get((first % ready.size() + i) % ready.size());
      try {
        T result = loaded(member.engine, demand).use(use);
        member.uses.incrementAndGet();
        return result;
      } catch (GeneralSecurityException e) {
        if (works(member)) {
          throw e;
        }
      } catch (ProviderException e) {
        // Tokens report bad data this way too, and bad data must not take an engine out of use.
        if (works(member)) {
          throw new GeneralSecurityException(e);
        }
      }
    }
    throw KeyException.unavailable(
        "no enrolled engine is available for a key of type %s: see 'service status'"
            .formatted(demand.version().type()));
  }

  /** Loads a key into every engine that may be asked to use it. */
  void preload(Demand demand) {
    for (Member member : ready(demand)) {
      try {
        var _ = loaded(member.engine, demand);
      } catch (GeneralSecurityException | ProviderException e) {
        if (works(member)) {
          LOG.warn("engine {} cannot load {}", member.engine.name(), demand.version().uid(), e);
        }
      }
    }
  }

  private List<Member> ready(Demand demand) {
    if (closed) {
      throw KeyException.sealed();
    }
    List<Member> ready = new ArrayList<>();
    for (Member member : demand.label().isBase() ? forBaseKeys : members) {
      if (problem(member).isEmpty() && member.engine.supports(demand.version().type())) {
        ready.add(member);
      }
    }
    return ready;
  }

  private Engine.Loaded loaded(Engine engine, Demand demand) throws GeneralSecurityException {
    Engine.Loaded key = cache.get(engine, demand);
    if (key == null) {
      try (Material clear = unwrap.apply(demand.version())) {
        key = engine.load(demand.version().type(), clear);
      }
      cache.put(engine, demand, key);
      if (closed) {
        drop(engine); // Sealed during the load, which may have connected again.
        throw KeyException.sealed();
      }
    }
    return key;
  }

  /** Returns the reason why an engine is not used, or an empty string. */
  private String problem(Member member) {
    Failure failure = member.failure;
    if (failure != null && KeyCache.isFresh(failure.at(), REST, clock.instant())) {
      return failure.problem();
    }
    if (member.engine.isBuiltIn()) {
      return "";
    }
    try {
      var _ = member.engine.fingerprint();
    } catch (KeyException e) {
      return fail(member, e);
    }
    member.failure = null;
    if (enrolled.test(member.engine)) {
      return "";
    }
    cache.flush(member.engine);
    return "the ring's record does not enrol it in this domain: use 'service engine'";
  }

  private boolean works(Member member) {
    if (member.failure != null) {
      return false;
    }
    try {
      var _ = member.engine.probe();
      return true;
    } catch (KeyException e) {
      var _ = fail(member, e);
      return false;
    }
  }

  private String fail(Member member, KeyException cause) {
    String problem = String.valueOf(cause.getMessage());
    if (member.failure == null) {
      LOG.warn("{}", problem);
    }
    member.failure = new Failure(problem, clock.instant());
    drop(member.engine);
    return problem;
  }

  private void drop(Engine engine) {
    cache.flush(engine);
    engine.reset();
  }

  List<EngineStatus> status() {
    return members.stream().map(this::status).toList();
  }

  private EngineStatus status(Member member) {
    Engine engine = member.engine;
    String problem = problem(member);
    String fingerprint =
        engine.isBuiltIn() || member.failure != null ? "" : engine.fingerprint().hex();
    return new EngineStatus(engine.name(), engine.kind(), fingerprint, problem, member.uses.get());
  }

  void close() {
    closed = true;
    Stream.concat(members.stream(), forBaseKeys.stream()).forEach(member -> drop(member.engine));
  }
}
