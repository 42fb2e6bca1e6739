package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLineTest {
  /** Any other form of the command, valid or not, is left to picocli. */
  @Test
  void readsTheWordsOfSupervisorsAndNoOthers() {
    assertThat(NodeLine.is("node", "run", "--conf", "a file")).isTrue();
    assertThat(NodeLine.is("node", "run", "--conf", "a file", "--parent", "17")).isTrue();

    assertThat(NodeLine.is()).isFalse();
    assertThat(NodeLine.is("node", "run", "--conf")).isFalse();
    assertThat(NodeLine.is("node", "kill", "--conf", "a file")).isFalse();
    assertThat(NodeLine.is("node", "run", "--conf", "a file", "--parent", "x")).isFalse();
    assertThat(NodeLine.is("node", "run", "--conf", "a file", "--help", "17")).isFalse();
  }
}
