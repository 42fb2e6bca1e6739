<?xml version="1.0" encoding="UTF-8"?>
<otherdata xmlns="http://linux.duke.edu/metadata/other" packages="1">
<package pkgid="707373bce3adcc03138aa1c6ecfe455fc53102406eeeeb5b9343663c70317973" name="widget" arch="noarch">
  <version epoch="2" ver="1.0~rc1" rel="3"/>
  <changelog author="A &lt;a@example.org&gt; - 1.0-1" date="1704110400">- First</changelog>
</package>
</otherdata>