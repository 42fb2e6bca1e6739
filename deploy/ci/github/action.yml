name: Countersign
description: Asks a Countersign ring to sign the files of a signing list, or collects and verifies the signatures in a later job.
inputs:
  step:
    description: ask or collect.
    required: true
  client-url:
    description: The address of countersign-client-VERSION.zip. The default is the variable COUNTERSIGN_CLIENT_URL.
  client-sha256:
    description: The SHA-256 of that archive. The default is the variable COUNTERSIGN_CLIENT_SHA256.
  list:
    description: The signing list.
    default: signing.conf
  connection:
    description: The ring's connection file.
    default: ring.connection
  artifact:
    description: The name of the artifact that carries the files to the approvers and to the collecting job.
    default: unsigned
  after:
    description: For a second round, the first round's list. ask then carries all files of the release, and collect verifies both rounds.
  after-artifact:
    description: The first round's artifact.
    default: unsigned
  note:
    description: A note for the approvers.
  valid-for:
    description: The time that people have to approve.
    default: 7d
  wait:
    description: The longest time that collect waits.
    default: 5m
  require:
    description: Demands on the evidence besides this repository, commit and tag, one NAME=VALUE in a line.
outputs:
  id:
    description: The id that people approve.
    value: ${{ steps.sign.outputs.id }}
runs:
  using: composite
  steps:
    - if: inputs.step == 'collect'
      uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        name: ${{ inputs.artifact }}
        # In the workspace it could replace sign.sh, the list or the connection file.
        path: ${{ runner.temp }}/countersign-artifact
    - if: inputs.step == 'collect' && inputs.after != ''
      uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        name: ${{ inputs.after-artifact }}
        path: ${{ runner.temp }}/countersign-after-artifact
    - id: sign
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/sign.sh"
      # Inputs reach the script as variables, so that no shell parses them.
      env:
        SIGN_STEP: ${{ inputs.step }}
        SIGN_CLIENT_URL: ${{ inputs.client-url }}
        SIGN_CLIENT_SHA256: ${{ inputs.client-sha256 }}
        SIGN_LIST: ${{ inputs.list }}
        SIGN_CONNECTION: ${{ inputs.connection }}
        SIGN_ARTIFACT: ${{ inputs.artifact }}
        SIGN_AFTER: ${{ inputs.after }}
        SIGN_NOTE: ${{ inputs.note }}
        SIGN_VALID_FOR: ${{ inputs.valid-for }}
        SIGN_WAIT: ${{ inputs.wait }}
        SIGN_REQUIRE: ${{ inputs.require }}
    - if: inputs.step == 'ask'
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.sign.outputs.staged }}
        include-hidden-files: true
        if-no-files-found: error
        overwrite: true
