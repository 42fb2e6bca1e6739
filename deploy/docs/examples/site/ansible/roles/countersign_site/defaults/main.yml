countersign_package: countersign.deb

# The three members of the coordinators' database, one at each site. A host whose inventory name is listed here becomes one.
countersign_database_hosts: []
# A CA that certifies nothing but these members: whoever has one of its certificates controls the database.
countersign_database_ca: database-ca.pem
# For the member's name, as a server and as a client.
countersign_database_certificate: "{{ inventory_hostname }}.pem"
countersign_database_key: "{{ inventory_hostname }}.key"
# The coordinators' password, the same at all sites.
countersign_database_password: database.password
countersign_postgresql_version: 15
