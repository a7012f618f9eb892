// Shows the text of `ferrule explain` in a dialog, while the URL ends with `#explain=NAMESPACE/NAME`. So a link to it works,
// and so does the browser's button "back".
import { h } from './element.js'

const text = h('pre', { tabindex: '0' })
const close = h('button', { type: 'button', class: 'more' }, 'Close')
const dialog = /** @type {HTMLDialogElement} */ (
  h('dialog', { 'aria-label': 'Explanation of the Service' }, close, text)
)
const askedService = () => new URLSearchParams(location.hash.slice(1)).get('explain')

/** Only `ferrule ui` explains Services. */
export const canExplain = () => dialog.isConnected

export const isExplaining = () => dialog.open

export function offerExplanations() {
  if (canExplain()) return
  document.body.append(dialog)
  window.addEventListener('hashchange', updateExplanation)
  close.addEventListener('click', () => dialog.close())
  dialog.addEventListener('close', () => {
    if (!dialog.open && askedService())
      history.pushState(null, '', location.pathname + location.search)
  })
  void updateExplanation()
}

export async function updateExplanation() {
  const service = askedService()
  if (!service || !canExplain()) return dialog.close()
  if (!dialog.open) {
    text.textContent = `Service ${service}`
    dialog.showModal()
  }
  const answer = await fetch(`explain?${new URLSearchParams({ service })}`)
    .then((response) => response.text())
    .catch(() => 'ferrule ui does not answer.')
  // The same text would end the user's selection.
  if (service === askedService() && text.textContent !== answer) text.textContent = answer
}
