package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class HandlersIT {
  sealed interface Message {}

  sealed interface Reply extends Message {}

  record Ask() implements Message {}

  record Yes() implements Reply {}

  record No() implements Reply {}

  enum Timer implements Message {
    TICK,
    TOCK
  }

  /** Dispatch methods with and without gaps. Only their bytecode is read. */
  static final class Dispatcher {
    List<Object> complete() {
      Predicate<Message> inLambda = message -> message instanceof Yes || message instanceof No;
      return List.of(Ask.class, inLambda, onMessageEquals(Timer.TICK), onMessageEquals(Timer.TOCK));
    }

    List<Object> onlyCreatesNo() {
      return List.of(Ask.class, Yes.class, Timer.class, Reply.class, new No());
    }

    List<Object> lacksTock() {
      return List.of(Ask.class, Yes.class, No.class, onMessageEquals(Timer.TICK));
    }

    int switchesWithoutNo(Message message) {
      return switch (message) {
        case Ask _, Yes _ -> 1;
        case Timer _ -> 2;
        default -> 3;
      };
    }

    Message sendsTock() {
      return Timer.TOCK;
    }

    Message onMessageEquals(Message message) {
      return message;
    }
  }

  @Test
  void acceptsClassLiteralsTypeTestsAndEnumConstants() {
    Handlers.in(Dispatcher.class, "complete").assertCover(Message.class);
  }

  @Test
  void failsForANestedCaseThatIsOnlyCreatedUnlessItIsExempt() {
    Handlers handlers = Handlers.in(Dispatcher.class, "onlyCreatesNo");

    assertThatThrownBy(() -> handlers.assertCover(Message.class))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("$No")
        .hasMessageNotContaining("$Yes");
    handlers.assertCover(Message.class, No.class);
    handlers.assertCover(Message.class, Reply.class);
  }

  @Test
  void countsTheLabelsOfASwitchAndNotItsDefault() {
    Handlers handlers = Handlers.in(Dispatcher.class, "switchesWithoutNo");

    assertThatThrownBy(() -> handlers.assertCover(Message.class)).hasMessageContaining("$No");
    handlers.assertCover(Message.class, No.class);
  }

  @Test
  void failsForAnEnumConstantThatIsOnlySent() {
    Handlers handlers = Handlers.in(Dispatcher.class, "lacksTock", "sendsTock");

    assertThatThrownBy(() -> handlers.assertCover(Message.class))
        .hasMessageContaining("Timer.TOCK")
        .hasMessageNotContaining("Timer.TICK");
  }

  @Test
  void failsForAnUnknownMethodOrATypeThatIsNotSealed() {
    assertThatThrownBy(() -> Handlers.in(Dispatcher.class, "renamed"))
        .hasMessageContaining("renamed");
    assertThatThrownBy(() -> Handlers.in(Dispatcher.class).assertCover(Ask.class))
        .hasMessageContaining("is sealed");
  }
}
