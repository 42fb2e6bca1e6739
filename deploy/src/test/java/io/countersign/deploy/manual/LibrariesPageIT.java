package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.GeneratedPage.row;
import static io.countersign.deploy.manual.GeneratedPage.table;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Node;

/** Keeps docs/reference/libraries.md equal to the poms' dependencies and their comments. */
class LibrariesPageIT {
  private final XPath xpath = XPathFactory.newInstance().newXPath();

  @Test
  void thePageIsCurrent() throws Exception {
    Node project = project(ManualIT.repositoryRoot().resolve("pom.xml"));
    List<String> libraries = new ArrayList<>();
    for (Node dependency : nodes("dependencyManagement/dependencies/dependency", project)) {
      String name = xpath.evaluate("artifactId", dependency);
      String use = xpath.evaluate("comment()", dependency);
      assertThat(use).as("the comment in pom.xml that says what %s is for", name).isNotBlank();
      libraries.add(row("`" + name + "`", version(dependency, project), use));
    }
    Set<String> excluded = new TreeSet<>();
    for (Path pom : ManualIT.files("pom\\.xml")) {
      for (Node exclusion : nodes("dependencies//exclusion[comment()]", project(pom))) {
        String name = xpath.evaluate("artifactId", exclusion);
        excluded.add(row("`" + name + "`", xpath.evaluate("comment()", exclusion)));
      }
    }

    GeneratedPage.requireCurrent(
        "libraries.md",
        getClass(),
        """
        # Libraries

        These are the libraries whose versions the build chooses. [Dependencies](dependencies.md) covers their licences, their known faults and the bill of materials.
        %s
        ## Left out

        The packages leave out these dependencies of the libraries above.
        %s\
        """
            .formatted(
                table(libraries, "Library", "Version", "Used for"),
                table(List.copyOf(excluded), "Library", "Reason")));
  }

  /** Returns a dependency's version, which may be the value of one of the project's properties. */
  private String version(Node dependency, Node project) throws Exception {
    String version = xpath.evaluate("version", dependency);
    return version.startsWith("${")
        ? xpath.evaluate("properties/" + version.substring(2, version.length() - 1), project)
        : version;
  }

  private XPathNodes nodes(String path, Node from) throws Exception {
    return xpath.evaluateExpression(path, from, XPathNodes.class);
  }

  private static Node project(Path pom) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(pom.toFile())
        .getDocumentElement();
  }
}
