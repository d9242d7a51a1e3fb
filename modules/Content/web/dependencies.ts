import { INSTALLED_MAX, type Kernel } from './kernels';

export type Mod = Required<Kernel>;

/** A mod and its transitive dependencies, each once. Rejects if one is missing, or if there are too many. */
export async function withDependencies(root: Mod, find: (id: string) => Promise<Mod | null>): Promise<Mod[]> {
  const mods = new Map([[root.manifest.id, root]]);
  for (const { name, manifest } of mods.values())
    for (const id of manifest.dependencies) {
      if (mods.has(id)) continue;
      if (mods.size >= INSTALLED_MAX)
        throw new Error(`“${root.name}” needs more than ${INSTALLED_MAX - 1} other mods.`);
      const found = await find(id);
      if (!found) throw new Error(`“${name}” needs the mod ${id}, which was not found. Nothing was installed.`);
      mods.set(id, found);
    }
  return [...mods.values()];
}
