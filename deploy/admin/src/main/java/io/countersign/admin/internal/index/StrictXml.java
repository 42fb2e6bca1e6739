package io.countersign.admin.internal.index;

import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ProxyReader;

/**
 * Streams the children of an XML document's root, and refuses all that a grammar does not name.
 *
 * <p>dnf knows many more elements than createrepo_c writes, and takes the last of a repeated one.
 * So to ignore an element here would be to approve it unread. Names are compared with their
 * prefixes, since dnf does not resolve namespaces.
 */
final class StrictXml {
  // The limits of one child of the root, which is held in memory.
  static final int MOST_CHARACTERS = 16 << 20;
  static final int MOST_ELEMENTS = 250_000;

  /**
   * The attributes and children that an element may have. An element without such a rule may hold
   * only text.
   */
  record Shape(Set<String> attributes, Set<String> once, Set<String> repeated) {
    private static final Shape TEXT = of("", "", "");

    /** Takes names with spaces between them. */
    static Shape of(String attributes, String once, String repeated) {
      return new Shape(names(attributes), names(once), names(repeated));
    }

    static Shape leaf(String attributes) {
      return of(attributes, "", "");
    }

    private static Set<String> names(String all) {
      return Arrays.stream(all.split(" "))
          .filter(one -> !one.isEmpty())
          .collect(Collectors.toSet());
    }
  }

  /**
   * An element that has been read.
   *
   * @param attributes names and values in turn
   * @param text empty if its shape has children
   */
  record Element(String name, List<String> attributes, String text, List<Element> children) {
    /** Returns an attribute's value, which is empty if there is none. */
    String attribute(String wanted) {
      for (int i = 0; i < attributes.size(); i += 2) {
        if (attributes.get(i).equals(wanted)) {
          return attributes.get(i + 1);
        }
      }
      return "";
    }

    boolean has(String attribute) {
      for (int i = 0; i < attributes.size(); i += 2) {
        if (attributes.get(i).equals(attribute)) {
          return true;
        }
      }
      return false;
    }

    /** Returns the text of each child of a name. */
    List<String> texts(String wanted) {
      return children.stream().filter(one -> one.name.equals(wanted)).map(Element::text).toList();
    }

    /** Returns the first child of a name, or else an empty element. */
    Element child(String wanted) {
      for (Element child : children) {
        if (child.name.equals(wanted)) {
          return child;
        }
      }
      return new Element("", List.of(), "", List.of());
    }

    boolean isPresent() {
      return !name.isEmpty();
    }
  }

  private final String path;
  private final Map<String, Shape> grammar;
  private final StringBuilder text = new StringBuilder();
  private long characters;
  private int elements;

  private StrictXml(String path, Map<String, Shape> grammar) {
    this.path = path;
    this.grammar = grammar;
  }

  /**
   * Reads a document to its end, and leaves the stream open.
   *
   * @param path names the document in a refusal
   */
  static void read(
      String path, InputStream in, String root, Map<String, Shape> grammar, Consumer<Element> each)
      throws IOException {
    StrictXml document = new StrictXml(path, grammar);
    try {
      document.read(factory().createXMLStreamReader(document.bounded(in)), root, each);
    } catch (XMLStreamException e) {
      if (e.getNestedException() instanceof CharacterCodingException) {
        throw document.refusal("is not UTF-8");
      }
      if (e.getNestedException() instanceof IOException unreadable) {
        throw unreadable;
      }
      throw document.refusal(
          "is not well-formed XML (%s)"
              .formatted(SafeText.line(String.valueOf(e.getMessage()).replace('\n', ' '), 200)));
    }
  }

  /** Returns true if the start of a document has this root, or ends before it has any. */
  static boolean mayHaveRoot(String start, String root) {
    AtomicLong read = new AtomicLong();
    try {
      XMLStreamReader xml =
          factory().createXMLStreamReader(counted(Reader.of(start), read::addAndGet));
      while (xml.hasNext()) {
        if (xml.next() == XMLStreamConstants.START_ELEMENT) {
          return xml.getLocalName().equals(root);
        }
      }
      return false;
    } catch (XMLStreamException cutOrNotXml) {
      return read.get() == start.length();
    }
  }

  private static XMLInputFactory factory() {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    // These count each &lt; of a document, and a large repository has more than they allow.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    return factory;
  }

  /** Counts below the parser, which holds a whole attribute or comment before it reports one. */
  private Reader bounded(InputStream in) throws IOException {
    InputStream unmarked = BOMInputStream.builder().setInputStream(in).get();
    return counted(
        new InputStreamReader(unmarked, StandardCharsets.UTF_8.newDecoder()),
        count -> {
          characters += count;
          if (characters > MOST_CHARACTERS) {
            throw refusal("has an entry of more than %d MiB".formatted(MOST_CHARACTERS >> 20));
          }
        });
  }

  /** Reports how much each call reads. The parser cannot close the source through the result. */
  private static Reader counted(Reader source, IntConsumer counts) {
    return new ProxyReader(source) {
      @Override
      protected void afterRead(int count) {
        counts.accept(Math.max(0, count));
      }

      @Override
      public void close() {}
    };
  }

  private void read(XMLStreamReader xml, String root, Consumer<Element> each)
      throws XMLStreamException {
    String encoding = xml.getCharacterEncodingScheme();
    if ((encoding != null && !encoding.equalsIgnoreCase("UTF-8"))
        || "1.1".equals(xml.getVersion())) {
      throw refusal("is not XML 1.0 in UTF-8");
    }
    if (!nextChild(xml) || !xml.getLocalName().equals(root)) {
      throw refusal("does not begin with <" + root + ">");
    }
    Shape shape = grammar.getOrDefault(root, Shape.TEXT);
    attributes(xml, root, shape);
    while (nextChild(xml)) {
      each.accept(element(xml, root, shape, List.of()));
      characters = 0;
      elements = 0;
    }
    nextChild(xml);
  }

  private Element element(XMLStreamReader xml, String parent, Shape outer, List<Element> siblings)
      throws XMLStreamException {
    String name = xml.getLocalName();
    if (!outer.repeated().contains(name)) {
      if (!outer.once().contains(name)) {
        throw unknown(xml, "<%s> in <%s>".formatted(name, parent));
      }
      for (Element sibling : siblings) {
        if (sibling.name().equals(name)) {
          throw unknown(xml, "a second <%s> in <%s>".formatted(name, parent));
        }
      }
    }
    if (++elements > MOST_ELEMENTS) {
      throw refusal("has an entry of more than %d elements".formatted(MOST_ELEMENTS));
    }
    Shape shape = grammar.getOrDefault(name, Shape.TEXT);
    List<String> attributes = attributes(xml, name, shape);
    List<Element> children = new ArrayList<>();
    while (nextChild(xml)) {
      children.add(element(xml, name, shape, children));
    }
    boolean isLeaf = shape.once().isEmpty() && shape.repeated().isEmpty();
    return new Element(name, attributes, isLeaf ? text.toString() : "", children);
  }

  private List<String> attributes(XMLStreamReader xml, String element, Shape shape) {
    int count = xml.getAttributeCount();
    List<String> all = new ArrayList<>(2 * count);
    for (int i = 0; i < count; i++) {
      String prefix = xml.getAttributePrefix(i);
      String name = xml.getAttributeLocalName(i);
      name = prefix == null || prefix.isEmpty() ? name : prefix + ":" + name;
      if (name.equals("xml:base")) {
        throw new IndexException(
            "%s sends clients to another address, with xml:base. Ask for repodata from createrepo_c without --baseurl"
                .formatted(SafeText.line(path)));
      }
      if (!shape.attributes().contains(name)) {
        throw unknown(xml, "'%s' in <%s>".formatted(name, element));
      }
      all.add(name);
      all.add(xml.getAttributeValue(i));
    }
    return all;
  }

  /**
   * Moves to the next tag, and keeps the text before it. Returns false unless it is a start tag.
   */
  private boolean nextChild(XMLStreamReader xml) throws XMLStreamException {
    text.setLength(0);
    while (true) {
      switch (xml.next()) {
        case XMLStreamConstants.START_ELEMENT -> {
          return true;
        }
        case XMLStreamConstants.END_ELEMENT, XMLStreamConstants.END_DOCUMENT -> {
          return false;
        }
        case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
            text.append(xml.getTextCharacters(), xml.getTextStart(), xml.getTextLength());
        case XMLStreamConstants.COMMENT -> {}
        default -> throw unknown(xml, "a DTD, an entity or a processing instruction");
      }
    }
  }

  private IndexException unknown(XMLStreamReader xml, String what) {
    return refusal(
        "has %s at line %d, which cannot be checked"
            .formatted(SafeText.line(what, 200), xml.getLocation().getLineNumber()));
  }

  private IndexException refusal(String problem) {
    return RepodataFile.malformed(path, problem);
  }
}
