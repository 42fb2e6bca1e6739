- name: Restart the member
  ansible.builtin.command: systemctl --no-block try-restart etcd patroni
  changed_when: true
