- name: Make the directories for settings
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: "0755"
  loop: [/etc/countersign, /etc/postgresql-common/createcluster.d]

- name: Leave it to Patroni to make the cluster
  ansible.builtin.copy:
    content: "create_main_cluster = false\n"
    dest: /etc/postgresql-common/createcluster.d/patroni.conf
    mode: "0644"

- name: Install PostgreSQL, Patroni and etcd without starting them
  ansible.builtin.apt:
    name: ["postgresql-{{ countersign_postgresql_version }}", patroni, python3-etcd, etcd-server]
    install_recommends: false
    policy_rc_d: 101

- name: Copy the certificates, the key and the password
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: "{{ item.owner | default('root') }}"
    group: "{{ item.group | default('root') }}"
    mode: "{{ item.mode }}"
  diff: false
  loop:
    - { src: "{{ countersign_database_ca }}", dest: /etc/countersign/database-ca.pem, mode: "0644" }
    - { src: "{{ countersign_database_certificate }}", dest: /etc/countersign/database.pem, mode: "0644" }
    - { src: "{{ countersign_database_key }}", dest: /etc/countersign/etcd.key, owner: etcd, mode: "0400" }
    - { src: "{{ countersign_database_key }}", dest: /etc/countersign/postgres.key, owner: postgres, mode: "0400" }
    - { src: "{{ countersign_database_password }}", dest: /etc/countersign/database.password, owner: countersign, group: postgres, mode: "0440" }
  loop_control:
    label: "{{ item.dest }}"
  notify: Restart the member

- name: Write the settings
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    mode: "{{ item.mode | default('0644') }}"
  loop:
    - { src: etcd.j2, dest: /etc/default/etcd }
    - { src: patroni.yml.j2, dest: /etc/patroni/config.yml }
    - { src: create-database.j2, dest: /etc/patroni/create-database, mode: "0755" }
    - { src: database.url.j2, dest: /etc/countersign/database.url }
  loop_control:
    label: "{{ item.dest }}"
  notify: Restart the member

- name: Apply changed settings
  ansible.builtin.meta: flush_handlers

# etcd is ready only once a second site runs, so nothing waits for it.
- name: Start the member, now and at boot
  ansible.builtin.systemd:
    name: "{{ item }}"
    enabled: true
    state: started
    no_block: true
  loop: [etcd, patroni]
