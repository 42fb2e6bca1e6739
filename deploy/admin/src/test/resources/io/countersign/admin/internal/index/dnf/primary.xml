<?xml version="1.0" encoding="UTF-8"?>
<metadata xmlns="http://linux.duke.edu/metadata/common" xmlns:rpm="http://linux.duke.edu/metadata/rpm" packages="1">
<package type="rpm">
  <name>widget</name>
  <arch>noarch</arch>
  <version epoch="2" ver="1.0~rc1" rel="3"/>
  <checksum type="sha256" pkgid="YES">707373bce3adcc03138aa1c6ecfe455fc53102406eeeeb5b9343663c70317973</checksum>
  <summary>A widget &amp; more</summary>
  <description>Two
  lines, café.</description>
  <packager></packager>
  <url>https://example.org/</url>
  <time file="1799494802" build="1799494049"/>
  <size package="7555" installed="0" archive="656"/>
  <location href="widget.rpm"/>
  <format>
    <rpm:license>MIT</rpm:license>
    <rpm:vendor>Example</rpm:vendor>
    <rpm:group>Unspecified</rpm:group>
    <rpm:buildhost>example.org</rpm:buildhost>
    <rpm:sourcerpm>widget-1.0~rc1-3.src.rpm</rpm:sourcerpm>
    <rpm:header-range start="4504" end="7409"/>
    <rpm:provides>
      <rpm:entry name="gadget" flags="EQ" epoch="1" ver="2.0" rel="1"/>
      <rpm:entry name="thing"/>
      <rpm:entry name="widget" flags="EQ" epoch="2" ver="1.0~rc1" rel="3"/>
      <rpm:entry name="zero" flags="EQ" epoch="0" ver="1"/>
    </rpm:provides>
    <rpm:requires>
      <rpm:entry name="(a or b)"/>
      <rpm:entry name="/usr/share/widget/data"/>
      <rpm:entry name="base" flags="GE" epoch="0" ver="1.0"/>
      <rpm:entry name="early"/>
      <rpm:entry name="late"/>
      <rpm:entry name="setup" pre="1"/>
      <rpm:entry name="libc.so.6(GLIBC_2.34)(64bit)"/>
    </rpm:requires>
    <rpm:conflicts>
      <rpm:entry name="rival" flags="LT" epoch="0" ver="2"/>
    </rpm:conflicts>
    <rpm:obsoletes>
      <rpm:entry name="old-widget" flags="LE" epoch="0" ver="0.9" rel="1"/>
    </rpm:obsoletes>
    <rpm:suggests>
      <rpm:entry name="hint" flags="GT" epoch="0" ver="1"/>
    </rpm:suggests>
    <rpm:enhances>
      <rpm:entry name="host"/>
    </rpm:enhances>
    <rpm:recommends>
      <rpm:entry name="friend"/>
    </rpm:recommends>
    <rpm:supplements>
      <rpm:entry name="(x and y)"/>
    </rpm:supplements>
    <file type="ghost">/etc/widget.conf</file>
    <file>/usr/bin/widget</file>
  </format>
</package>
</metadata>