package io.countersign.service.internal.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.link.RetiredLinkKeys;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkKeysTest {
  private final Storage rows = new MemoryStorage();

  private Storage backup() {
    Storage copy = new MemoryStorage();
    rows.list("").forEach(row -> copy.put(row.name(), 0, row.value().toByteArray()));
    return copy;
  }

  @Test
  void noRestoreBringsRetiredKeysBack() {
    LinkKeys.provide(rows, 2048, () -> {});
    List<String> old = LinkKeys.read(rows).published();
    Storage before = backup();
    LinkKeys.beginRotation(rows, 2048, () -> {});
    Storage during = backup();
    assertThat(LinkKeys.dropped(rows)).isEmpty();
    LinkKeys.finishRotation(rows, () -> {});
    List<String> current = LinkKeys.read(rows).published();
    LinkKeys.dropRetired(during, Services.NONE);
    assertThat(LinkKeys.read(during).published()).isEqualTo(old);

    Services record =
        Services.NONE.with(RetiredLinkKeys.entry("main", LinkKeys.dropped(rows).orElseThrow()));
    List.of(rows, during, before).forEach(store -> LinkKeys.dropRetired(store, record));

    assertThat(LinkKeys.read(rows).published()).isEqualTo(current);
    assertThat(LinkKeys.read(during).published()).isEqualTo(current);
    assertThatThrownBy(() -> LinkKeys.read(before)).hasMessageContaining("trust-service");
  }
}
