// Reads a Windows or UEFI binary for Authenticode, as PeImage.java does.
import { fieldsOf, partOf, requireIntact } from './fields.js';

const [MZ, PE, HEADER_POINTER] = [0x5a4d, 0x4550, 0x3c];
/** Offsets from the start of the PE header. */
const [SECTION_COUNT, OPTIONAL_SIZE, CHARACTERISTICS, OPTIONAL_HEADER, HEADERS_SIZE, CHECKSUM, SUBSYSTEM] = [6, 20, 22, 24, 84, 88, 92];
/** From the magic numbers of PE32 and PE32+ to the offset of their data directories. @type {Record<number, number>} */
const DIRECTORIES = { 0x10b: 120, 0x20b: 136 };
const CERTIFICATE_DIRECTORY = 4;
const [SECTION_BYTES, SECTION_SIZE, SECTION_START] = [40, 16, 20];
const IS_DLL = 0x2000;
const UEFI_SUBSYSTEMS = [10, 11, 12, 13];
const LARGEST_HEADERS = 4 << 20;
const LARGEST_SIGNATURES = 1 << 20;
/** The revision and the type of a WIN_CERTIFICATE that holds a SignedData. */
const SIGNED_DATA = 0x0002_0200;

/** Returns true if no certificate table is at the listed place. @param {Blob} file @param {number} start @param {number} size */
const isDropped = async (file, start, size) => start >= file.size
  || (start + size !== file.size && start + 8 <= file.size && (await fieldsOf(partOf(file, start, 8))).number(4) !== SIGNED_DATA);

/** @param {Blob} file @returns {Promise<import('./authenticode.js').Binary>} */
export async function readPe(file) {
  const dos = await fieldsOf(file.slice(0, HEADER_POINTER + 4));
  requireIntact(dos.number(0, 2) === MZ, 'it is no EXE, DLL, MSI or UEFI binary');
  const header = dos.number(HEADER_POINTER);
  const { number } = await fieldsOf(file.slice(header, header + LARGEST_HEADERS));
  const directories = DIRECTORIES[number(OPTIONAL_HEADER, 2)];
  requireIntact(number(0) === PE && directories && number(directories - 4) > CERTIFICATE_DIRECTORY, 'its header has no place for a signature');
  const type = UEFI_SUBSYSTEMS.includes(number(SUBSYSTEM, 2)) ? 'uefi' : number(CHARACTERISTICS, 2) & IS_DLL ? 'dll' : 'exe';

  const directory = directories + 8 * CERTIFICATE_DIRECTORY;
  const [table, tableSize] = [number(directory), number(directory + 4)];
  const atEnd = table + tableSize === file.size && table % 8 === 0 && tableSize <= LARGEST_SIGNATURES;
  const unsigned = !tableSize || await isDropped(file, table, tableSize);
  requireIntact(unsigned || atEnd, 'it does not end with the signatures that it lists');
  const content = partOf(file, 0, unsigned ? file.size : table);

  const [first, count] = [OPTIONAL_HEADER + number(OPTIONAL_SIZE, 2), number(SECTION_COUNT, 2)];
  let end = number(HEADERS_SIZE);
  requireIntact(directory + 8 <= first && header + first + count * SECTION_BYTES <= end && end <= content.size, 'its headers have a wrong size');
  const sections = Array.from({ length: count }, (_, index) => first + index * SECTION_BYTES)
    .map((at) => ({ start: number(at + SECTION_START), size: number(at + SECTION_SIZE) })).filter(({ size }) => size).sort((a, b) => a.start - b.start);
  for (const { start, size } of sections) {
    // Firmware hashes section by section, which equals the file's order only without gaps.
    requireIntact(type !== 'uefi' || start === end, 'it has gaps or overlaps between its sections');
    end = start + size;
    requireIntact(end <= content.size, 'a section is cut');
  }

  const covered = new Blob([
    content.slice(0, header + CHECKSUM), content.slice(header + CHECKSUM + 4, header + directory), content.slice(header + directory + 8),
    new Uint8Array(-content.size & 7),
  ]);
  return { type, covered };
}
