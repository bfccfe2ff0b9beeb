<#--
  The template of META-INF/licenses/THIRD-PARTY.txt, for license-maven-plugin. The build unpacks the
  licence files of each bundled jar beside it. If a jar has none, its text is a file in this folder,
  named after its group id or artifact id. LicensesTest fails if a library has neither.
-->
Third-party software in this distribution of Mini-Redis

Mini-Redis is licensed under the Apache License, Version 2.0, whose text is the file LICENSE.
It contains all or parts of the libraries below. The packages of some are renamed; their code is
otherwise unchanged. The license and notice files of a library are in the folder with its name, beside
this file. If it has no such folder, they follow the list.

<#assign names = []>
<#list dependencyMap as entry>
<#assign library = entry.getKey()>
<#assign names = names + [library.groupId, library.artifactId]>
<#if library.groupId != "io.miniredis">
${library.groupId}:${library.artifactId}:${library.version} (${entry.getValue()?join("; ")})
</#if>
</#list>
<#list names?sort as name>
<#if name?is_first || name != names?sort[name?index - 1]>
<#assign text><#include name + ".txt" parse=false encoding="UTF-8" ignore_missing=true></#assign>
<#if text?has_content>

==== ${name} ====

${text}</#if>
</#if>
</#list>
