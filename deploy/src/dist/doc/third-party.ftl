Libraries distributed with Countersign

Each is an unmodified jar in lib/ or tools/, under the licences named below. Notices that
its authors put into a jar are in that jar's META-INF folder, and its sources are
at the address given. Bouncy Castle's licence is the class org.bouncycastle.LICENSE.

The Akka libraries name the Business Source License 1.1. The change date of these
versions has passed, so they are under the Apache License 2.0 (see LICENSE).
akka-protobuf-v3 contains protobuf-java 3.16.1, Copyright 2008 Google Inc., under
the 3-clause BSD licence, https://opensource.org/license/bsd-3-clause.

<#list dependencyMap as entry>
<#assign project = entry.getKey()/>
${project.artifactId}-${project.version}.jar
    ${project.name!project.artifactId}, ${project.url!project.groupId}
<#list project.licenses as licence>
    ${licence.name}<#if licence.url??>, ${licence.url}</#if>
</#list>

</#list>
