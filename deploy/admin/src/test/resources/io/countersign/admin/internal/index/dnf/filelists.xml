<?xml version="1.0" encoding="UTF-8"?>
<filelists xmlns="http://linux.duke.edu/metadata/filelists" packages="1">
<package pkgid="707373bce3adcc03138aa1c6ecfe455fc53102406eeeeb5b9343663c70317973" name="widget" arch="noarch">
  <version epoch="2" ver="1.0~rc1" rel="3"/>
  <file type="ghost">/etc/widget.conf</file>
  <file>/usr/bin/widget</file>
  <file type="dir">/usr/share/widget</file>
  <file>/usr/share/widget/café</file>
  <file>/usr/share/widget/data</file>
</package>
</filelists>