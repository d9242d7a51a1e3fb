import { useEffect, useRef, type ReactNode } from 'react';

/** A modal dialog, which Escape and a tap beside it close. */
export function Dialog({ title, onClose, children }: { title: string; onClose: () => void; children: ReactNode }) {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => ref.current!.showModal(), []);
  return (
    <dialog
      ref={ref}
      aria-label={title}
      onClose={onClose}
      onClick={(event) => event.target === ref.current && onClose()}
    >
      <div className="panel">
        <h2>{title}</h2>
        {children}
      </div>
    </dialog>
  );
}
